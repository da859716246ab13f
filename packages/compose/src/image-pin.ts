/** The image that a service runs in this release. */
export interface ImagePin {
  readonly reference: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly forcePull?: boolean;
  readonly warning?: string;
}

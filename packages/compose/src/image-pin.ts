/** The image that a service runs in this release. */
export interface ImagePin {
  readonly reference: string;
  /** See `compose.imageId` of an app. */
  readonly imageId?: string | undefined;
  readonly forcePull?: boolean;
  readonly warning?: string;
}

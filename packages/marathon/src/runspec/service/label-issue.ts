/** A load balancer label that does not have the effect that it has in marathon-lb or DC/OS. */
export interface LabelIssue {
  readonly label: string;
  readonly reason:
    | "rawTemplate"
    | "unsupported"
    | "invalidValue"
    | "noSuchPort"
    | "noGroup"
    | "noHost"
    | "tooManyRoutes"
    | "restrictsPort"
    | "restrictsListener";
}

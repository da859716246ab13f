/** A request to the artifact store that cannot be fulfilled. The message is meant for the client. */
export class ArtifactProblem extends Error {
  readonly status: 400 | 403 | 404 | 409 | 413 | 503 | 507;

  constructor(status: ArtifactProblem["status"], message: string) {
    super(message);
    this.status = status;
  }
}

/**
 * The disk that a persistent volume without a size limit reserves. Definitions have whole sizes, so this amount identifies such a
 * volume wherever it appears, and a limit is added or removed like any other change of size. An agent of Apache Mesos or of an
 * older release treats the amount as a limit.
 */
export const unlimitedVolumeMiB = 100.5;

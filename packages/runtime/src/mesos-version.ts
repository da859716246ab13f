/** The version that we report: the latest Apache Mesos version whose behavior we match. */
export const mesosVersion = "1.12.0";

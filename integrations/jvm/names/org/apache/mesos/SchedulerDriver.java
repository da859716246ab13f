package org.apache.mesos;

/** The methods differ between Mesos jar versions. The driver implements all of them. */
public interface SchedulerDriver {}

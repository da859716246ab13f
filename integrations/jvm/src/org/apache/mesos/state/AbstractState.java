package org.apache.mesos.state;

/**
 * The base class that frameworks may refer to. The class of the same name in the Mesos jar implements its methods in libmesos.
 */
public abstract class AbstractState implements State {}

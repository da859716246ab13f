package org.apache.mesos;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import mesolite.driver.ClusterAccess;
import mesolite.driver.Framework;
import mesolite.driver.MessageReader;
import mesolite.driver.MessageWriter;
import mesolite.driver.SchedulerCall;
import mesolite.driver.SchedulerSession;
import org.apache.mesos.Protos.Credential;
import org.apache.mesos.Protos.ExecutorID;
import org.apache.mesos.Protos.Filters;
import org.apache.mesos.Protos.FrameworkInfo;
import org.apache.mesos.Protos.Offer;
import org.apache.mesos.Protos.OfferID;
import org.apache.mesos.Protos.Request;
import org.apache.mesos.Protos.SlaveID;
import org.apache.mesos.Protos.Status;
import org.apache.mesos.Protos.TaskID;
import org.apache.mesos.Protos.TaskInfo;
import org.apache.mesos.Protos.TaskStatus;
import org.apache.mesos.scheduler.Protos.OfferConstraints;

/**
 * The scheduler driver of the Mesos Java API, without libmesos. It replaces the class of the same name in the framework's Mesos
 * jar. A framework can call only the methods of its jar's `SchedulerDriver`. The newer methods are harmless with older jars.
 *
 * <p>This class only wraps the jar's serialized messages in calls, because the v1 API uses the same messages.
 */
public class MesosSchedulerDriver implements SchedulerDriver {
  private static final byte[] NO_FILTERS = {};
  // Types of Offer.Operation.
  private static final int LAUNCH = 1;
  private static final int LAUNCH_GROUP = 6;

  private final SchedulerSession session;
  private final boolean implicitAcknowledgements;

  public MesosSchedulerDriver(Scheduler scheduler, FrameworkInfo framework, String master) {
    this(scheduler, framework, master, true);
  }

  /** @param credential sent to the master with HTTP basic authentication, which does not encrypt it */
  public MesosSchedulerDriver(Scheduler scheduler, FrameworkInfo framework, String master, Credential credential) {
    this(scheduler, framework, master, true, credential);
  }

  /** @param implicitAcknowledgements whether an update is acknowledged when `statusUpdate` returns, or by `acknowledgeStatusUpdate` */
  public MesosSchedulerDriver(Scheduler scheduler, FrameworkInfo framework, String master, boolean implicitAcknowledgements) {
    this(scheduler, framework, Collections.<String>emptyList(), master, implicitAcknowledgements);
  }

  public MesosSchedulerDriver(
      Scheduler scheduler, FrameworkInfo framework, String master, boolean implicitAcknowledgements, Credential credential) {
    this(scheduler, framework, Collections.<String>emptyList(), master, implicitAcknowledgements, credential);
  }

  /** @param suppressedRoles the roles that get no offers until they are revived */
  public MesosSchedulerDriver(
      Scheduler scheduler,
      FrameworkInfo framework,
      Collection<String> suppressedRoles,
      String master,
      boolean implicitAcknowledgements) {
    this(null, scheduler, framework, suppressedRoles, master, implicitAcknowledgements);
  }

  public MesosSchedulerDriver(
      Scheduler scheduler,
      FrameworkInfo framework,
      Collection<String> suppressedRoles,
      String master,
      boolean implicitAcknowledgements,
      Credential credential) {
    this(basicAuthorization(given(credential, "Credential")), scheduler, framework, suppressedRoles, master, implicitAcknowledgements);
  }

  private MesosSchedulerDriver(
      String authorization,
      Scheduler scheduler,
      FrameworkInfo framework,
      Collection<String> suppressedRoles,
      String master,
      boolean implicitAcknowledgements) {
    this.implicitAcknowledgements = implicitAcknowledgements;
    ClusterAccess access = new ClusterAccess(given(master, "master"), System.getenv());
    session =
        new SchedulerSession(
            this,
            given(scheduler, "Scheduler"),
            new Framework(given(framework, "FrameworkInfo").toByteArray(), given(suppressedRoles, "suppressedRoles")),
            access.masters,
            implicitAcknowledgements,
            authorization == null ? access.authorization : authorization);
  }

  private static <T> T given(T argument, String name) {
    if (argument == null) throw new NullPointerException("the driver needs a " + name);
    return argument;
  }

  private static String basicAuthorization(Credential credential) {
    MessageReader fields = new MessageReader(credential.toByteArray()); // The secret is bytes in older jars and a string in newer ones.
    return ClusterAccess.basicAuthorization(fields.text(1), fields.text(2));
  }

  // --- Lifecycle ---

  public Status start() {
    return session.start();
  }

  public Status stop() {
    return stop(false);
  }

  /** @param failover whether to keep the tasks running for another scheduler that subscribes within the failover timeout */
  public Status stop(boolean failover) {
    return session.stop(failover);
  }

  public Status abort() {
    return session.abort();
  }

  public Status join() {
    return session.join();
  }

  public Status run() {
    return session.run();
  }

  // --- Offers ---

  public Status launchTasks(OfferID offerId, Collection<TaskInfo> tasks) {
    return launch(Collections.singletonList(offerId), tasks, NO_FILTERS);
  }

  public Status launchTasks(OfferID offerId, Collection<TaskInfo> tasks, Filters filters) {
    return launch(Collections.singletonList(offerId), tasks, filters.toByteArray());
  }

  public Status launchTasks(Collection<OfferID> offerIds, Collection<TaskInfo> tasks) {
    return launch(offerIds, tasks, NO_FILTERS);
  }

  public Status launchTasks(Collection<OfferID> offerIds, Collection<TaskInfo> tasks, Filters filters) {
    return launch(offerIds, tasks, filters.toByteArray());
  }

  /** An empty task list declines the offers. */
  private Status launch(Collection<OfferID> offerIds, Collection<TaskInfo> tasks, byte[] filters) {
    List<byte[]> infos = new ArrayList<>();
    MessageWriter launch = new MessageWriter();
    for (TaskInfo task : tasks) {
      byte[] info = task.toByteArray();
      infos.add(info);
      launch.bytes(1, info);
    }
    MessageWriter accept = offers(offerIds);
    if (!infos.isEmpty()) accept.message(2, new MessageWriter().number(1, LAUNCH).message(2, launch));
    return session.accept(accept.bytes(3, filters), infos);
  }

  public Status acceptOffers(Collection<OfferID> offerIds, Collection<Offer.Operation> operations, Filters filters) {
    MessageWriter accept = offers(offerIds);
    List<byte[]> tasks = new ArrayList<>();
    for (Offer.Operation one : operations) {
      byte[] bytes = one.toByteArray();
      accept.bytes(2, bytes);
      MessageReader operation = new MessageReader(bytes);
      if (operation.has(12))
        throw new IllegalArgumentException("operation IDs are not supported: this driver has no callback for operation feedback");
      if (operation.number(1) == LAUNCH) tasks.addAll(operation.message(2).all(1));
      if (operation.number(1) == LAUNCH_GROUP) tasks.addAll(operation.message(7).message(2).all(1));
    }
    return session.accept(accept.bytes(3, filters.toByteArray()), tasks);
  }

  public Status declineOffer(OfferID offerId) {
    return session.call(SchedulerCall.DECLINE, new MessageWriter().bytes(1, offerId.toByteArray()));
  }

  public Status declineOffer(OfferID offerId, Filters filters) {
    return session.call(SchedulerCall.DECLINE, new MessageWriter().bytes(1, offerId.toByteArray()).bytes(2, filters.toByteArray()));
  }

  private static MessageWriter offers(Collection<OfferID> offerIds) {
    MessageWriter accept = new MessageWriter();
    for (OfferID id : offerIds) accept.bytes(1, id.toByteArray());
    return accept;
  }

  public Status reviveOffers() {
    return session.revive(Collections.<String>emptyList());
  }

  public Status reviveOffers(Collection<String> roles) {
    return session.revive(roles);
  }

  public Status suppressOffers() {
    return session.suppress(Collections.<String>emptyList());
  }

  public Status suppressOffers(Collection<String> roles) {
    return session.suppress(roles);
  }

  public Status requestResources(Collection<Request> requests) {
    MessageWriter contents = new MessageWriter();
    for (Request request : requests) contents.bytes(1, request.toByteArray());
    return session.call(SchedulerCall.REQUEST, contents);
  }

  // --- Tasks ---

  public Status killTask(TaskID taskId) {
    return session.kill(taskId.toByteArray());
  }

  public Status acknowledgeStatusUpdate(TaskStatus status) {
    if (implicitAcknowledgements)
      throw new IllegalStateException("this driver acknowledges updates implicitly; create it with implicitAcknowledgements = false");
    return session.acknowledge(status.toByteArray());
  }

  /** @param statuses the tasks to reconcile; empty for all tasks of the framework */
  public Status reconcileTasks(Collection<TaskStatus> statuses) {
    MessageWriter contents = new MessageWriter();
    for (TaskStatus one : statuses) {
      MessageReader status = new MessageReader(one.toByteArray());
      MessageWriter task = new MessageWriter().bytes(1, status.bytes(1));
      contents.message(1, status.has(5) ? task.bytes(2, status.bytes(5)) : task);
    }
    return session.call(SchedulerCall.RECONCILE, contents);
  }

  public Status sendFrameworkMessage(ExecutorID executorId, SlaveID slaveId, byte[] data) {
    MessageWriter contents = new MessageWriter().bytes(1, slaveId.toByteArray()).bytes(2, executorId.toByteArray()).bytes(3, data);
    return session.call(SchedulerCall.MESSAGE, contents);
  }

  // --- Framework updates ---

  public Status updateFramework(FrameworkInfo framework, Collection<String> suppressedRoles) {
    return session.update(framework.toByteArray(), suppressedRoles, null);
  }

  public Status updateFramework(FrameworkInfo framework, Collection<String> suppressedRoles, OfferConstraints offerConstraints) {
    return session.update(framework.toByteArray(), suppressedRoles, offerConstraints.toByteArray());
  }
}

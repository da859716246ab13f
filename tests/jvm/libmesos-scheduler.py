"""Runs the command in its argument as one task, with libmesos and the variables of `mesolite framework config`."""
import os
import sys
import time

sys.setdlopenflags(1)  # RTLD_LAZY, because the functions of Subversion are missing.
import pkg_resources  # Merges the parts of the package "mesos".
from mesos.interface import Scheduler, mesos_pb2
from mesos.scheduler import MesosSchedulerDriver


class OneTask(Scheduler):
    is_launched = False

    def resourceOffers(self, driver, offers):
        for offer in offers:
            if self.is_launched:
                driver.declineOffer(offer.id)
                continue
            self.is_launched = True
            task = mesos_pb2.TaskInfo(name="libmesos", slave_id=offer.slave_id)
            task.task_id.value = "libmesos"
            task.command.value = sys.argv[1]
            for name, value in [("cpus", 0.1), ("mem", 64)]:
                task.resources.add(name=name, type=mesos_pb2.Value.SCALAR).scalar.value = value
            driver.launchTasks(offer.id, [task])

    def statusUpdate(self, driver, status):
        print(mesos_pb2.TaskState.Name(status.state) + " " + status.message)
        if status.state not in (mesos_pb2.TASK_STARTING, mesos_pb2.TASK_RUNNING):
            driver.stop()


credential = mesos_pb2.Credential(principal=os.environ["MESOS_PRINCIPAL"], secret=os.environ["MESOS_SECRET"])
framework = mesos_pb2.FrameworkInfo(user="", name="libmesos", principal=credential.principal)
MesosSchedulerDriver(OneTask(), framework, os.environ["MESOS_MASTER"], 1, credential).run()
# With TLS, run() returns before another thread has sent the teardown, and libmesos has no way to wait for that.
time.sleep(2)

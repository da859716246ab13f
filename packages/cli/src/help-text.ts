// What `mesolite`, `mesolite --help` and `mesolite help` print. Each command has a longer text of its own behind `--help`.

export const manual = `Usage: mesolite COMMAND [options]

Apache Mesos and Marathon, in TypeScript: a cluster on this machine, and answers about any cluster.

Run a cluster
  up                  a master, agents and Marathon in one process, on 127.0.0.1
  down                end the tasks that a stopped "up" left running

Run apps
  apply FILE          start or update the apps of a file or folder (JSON or YAML), and wait until they run
  plan FILE           what apply would do: differences, steps, where it would run, and what would wait
  diff FILE           how the apps that Marathon has differ from their files
  rollback APP        return one app to its last healthy version; --to VERSION picks another
  versions APP        the versions of an app, and whether each was ever healthy
  scale APP COUNT     run another number of instances
  restart APP         replace all instances by new ones
  remove APP          delete an app, a pod or a job, with its persistent volumes; -r a whole group
  promote APP         replace all instances, once those of a canary deployment have proved themselves

Manage persistent volumes
  volumes [APP]       list volumes with their owner, agent, size and state
  volumes delete ID   destroy a volume that is not in use

Keep passwords and keys for apps and jobs
  secret set NAME     set one to what is typed, or comes by a pipe: nobody is shown it again
  secret              the names of all, and what uses them

Run jobs: apply FILE makes them, too
  job [JOB]           all jobs, or the runs of one
  job run JOB         run it now, and wait until it is over
  job stop JOB        end the runs that are under way
  job schedule JOB "30 2 * * *"
                      run it at 2:30 every night

See what happens
  ps [NAME]           tasks: where they run, since when, and why the last one ended
  logs APP|JOB|TASK   what a task printed; -f follows it, also over restarts
  exec TASK -- COMMAND
                      run a command where a task runs; -it for a shell: exec -it web -- sh
  explain NAME        why an app does not run or a framework gets no offers, and what would help

Take machines out of service
  drain AGENT         end its tasks, give it no new ones, and wait until it is empty
  undrain AGENT       give it tasks again

Say who may do what
  doctor              check authentication, ACLs and TLS of a cluster, and show how to enable them
  can PRINCIPAL ACTION OBJECT --acls=FILE
                      whether the rules of a file allow it, and which of them decides
  token PRINCIPAL --key=FILE
                      a token that somebody shows in place of a password, until it expires
  certs DIR           make certificates for a lab, so that its daemons speak TLS

Come from Apache Marathon
  import marathon     take over its apps and running tasks from ZooKeeper; --dry-run first

Run frameworks made for Mesos
  spark-driver        where the driver is that Spark, or another framework on the JVM, uses in place of libmesos

For developers of Mesolite
  replay DIR          run a recorded master again

Examples
  mesolite apply web.json
  mesolite explain /shop/web
  mesolite logs /shop/web --stderr -n 50
  mesolite logs /shop/web -f
  mesolite ps --master http://10.0.0.5:5050

All but up, down, can, token, certs, import, spark-driver and replay ask the master at --master (or MESOLITE_MASTER; http://127.0.0.1:5050) and
Marathon at --marathon (or MESOLITE_MARATHON; http://127.0.0.1:8080). Where only Marathon is named, its own master is asked. For https://
addresses MESOLITE_CA_FILE names who signs their certificates, besides those whom this machine trusts.

mesolite COMMAND --help shows all options of a command, mesolite --version the version.
`;

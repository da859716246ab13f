/** The output of `mesolite --help`. It names every command, and fits in a terminal of 100 columns and 40 lines. */
export const shortHelp = `Usage: mesolite COMMAND [options]

Deploy
  apply [FILE]         deploy a Compose project, or apps and jobs from JSON or YAML
  plan [FILE]          preview what apply would change
  scale APP COUNT      change the number of instances
  restart [APP]        replace all instances, by default of the project in this directory
  stop, start [APP]    suspend a project or app, and resume it; the data stays
  rollback APP         return to the last healthy version
  remove APP           delete an app, and keep its volumes
  run -- COMMAND       run a one-off command on the cluster

Inspect
  apps [APP]           list the apps with their state, or show one
  ps [APP]             list the tasks, and where they run
  logs [APP]           print the logs; -f follows them, and --since 1d includes past instances
  explain APP          show why an app is not running, and how to fix it
  exec APP -- COMMAND  run a command in a container; -it for a shell

Set up a cluster
  up                   run a local cluster on this machine
  init, join TOKEN     create a production cluster, or add this machine to one
  login URL            use a cluster from this computer
  cluster status       show its machines and problems

More commands
  Apps         project, get, diff, convert, deployments, versions, promote, kill, job, queue
  Data         volumes, env, secret, image, registry, artifact, cp
  Network      services, networks, port-forward
  Monitoring   notify, top, events, history, usage
  Machines     agents, join-token, leave, drain, undrain, rebalance, volume-disk
  Cluster      cluster upgrade, config, backup, restore, doctor, import, down
  Access       context, logout, user, team, session, token, can, certs
  Daemons      member, master, agent, marathon, dns, proxy
  Other        example, framework, spark-driver, completion, replay

Run "mesolite COMMAND --help" for its options, or "mesolite help --all" to describe all commands.
`;

/** The output of `mesolite help --all`. */
export const fullHelp = `Usage: mesolite COMMAND [options]

Apache Mesos and Marathon in TypeScript. Run a local cluster, or manage any cluster.

Local cluster
  up                  run a master, agents, Marathon, DNS and a load balancer in one process, on 127.0.0.1
  down                stop the tasks that are still running after "up" has exited

Production cluster
  init                create a cluster with TLS and authentication, with this machine as its first master
  join TOKEN          add this machine to a cluster, as a master or an agent
  leave               move the tasks off this machine, and remove it from its cluster
  volume-disk         put this machine's volumes on XFS, which shortens the pause of their backups

Daemons
  member              manage the daemons of a machine that init or join has set up
  dns                 serve the names and virtual IPs of services; run it on every agent machine
  proxy               run the load balancer for the apps and pods that have an "expose" field
  master, agent, marathon
                      run that daemon, like mesos-master, mesos-agent and marathon with flags

Contexts
  login URL           verify a cluster, log in, and use it for all further commands
  logout              delete the credentials of the current context
  context             list the clusters that you can use; "context use NAME" selects one

Apps
  apps [APP]          list apps and pods with their state and the reason for it, or show one in detail
  project [NAME]      show what the cluster records about a Compose project; also: project list, protect, unprotect
  get APP             print the definition of an app, pod, group or job in the form that apply accepts
  deployments [APP]   list the deployments in progress, and what they are waiting for
  apply FILE          create or update apps from a JSON or YAML file or directory, and wait until they are running
  plan FILE           preview an apply: changes, steps, placement, and instances that would not fit
  diff FILE           show the differences between definition files and the apps in Marathon
  convert FILE        print the definitions for a Compose file; apply, plan and diff also read such files directly
  rollback APP        roll back an app to its last healthy version, or to --to VERSION
  versions APP        list the versions of an app, and whether each was ever healthy
  scale APP COUNT     change the number of instances
  restart APP         replace all instances
  stop [APP]          stop a project or app, and keep its data and its numbers of instances
  start [APP]         start it again
  kill TASK           replace one instance; --wipe also deletes its persistent volumes
  remove APP          delete an app, pod or job; -r deletes a group, and --volumes its data
  promote APP         promote a canary deployment, replacing the remaining instances

Persistent volumes
  volumes [APP]       list volumes with their machine, used space and last backup
  volumes move APP    move its data to another machine; also resize, export and import
  volumes backup APP  save its data in the backup repository; also restore and backups
  volumes delete ID   destroy a volume that is not in use

Secrets and variables
  env set NAME        store a variable of a Compose project; also: env list, env get, env unset, env import
  secret set NAME     set a secret from a prompt, standard input or a file; it cannot be read back
  secret              list secrets and the apps and jobs that use them
  secret restore NAME return to a replaced or deleted value; also: secret history, secret destroy, and the same for env

Images
  image push NAME     copy an image from this computer to the cluster; also: image list, image remove
  registry login HOST store the password of a private registry for your team; also: registry list, registry logout

Files that tasks fetch
  artifact put FILE PATH
                      upload a file as artifact:///PATH; also: artifact list, artifact get, artifact remove

Jobs (create them with apply)
  run -- COMMAND      run a command on the cluster, print its output, and return its exit status
  queue               list the waiting runs with their position, owner and reason
  job [JOB]           list all jobs, or the runs of one job
  job run JOB         run a job now and wait for it to finish
  job stop JOB        stop the active runs of a job
  job schedule JOB "30 2 * * *"
                      run a job on a cron schedule, here at 2:30 every night

Monitoring and troubleshooting
  ps [NAME]           list tasks with their machine, age and last exit reason
  agents [AGENT]      list agents with their state and allocated resources, or show one with its tasks
  services [APP]      show the addresses of apps, which instances receive traffic, and why an app receives none
  networks            list the container networks and their members
  logs APP|JOB|TASK   print task logs; -f follows them across restarts
  cp SOURCE [DEST]    copy files to or from an app, job or task, which is written as NAME:PATH
  history APP         show the restart count of an app, and its changes, deployments and task failures
  events [APP|GROUP]  list the changes, deployments and task failures of all apps; --watch follows them
  exec TASK -- COMMAND
                      run a command in a task's container; for a shell: exec -it web -- sh
  port-forward APP [LOCAL:]PORT
                      forward a local port to a task, for example to reach its database
  explain NAME        show why an app is not running or a framework gets no offers, and how to fix it
  top [apps|tasks|agents]
                      show the CPU and memory in use, beside what is allocated
  usage               show the CPU, memory and GPU hours of each role or framework in a period

Machines of a cluster from init
  join-token master|agent
                      print the command that adds a machine; also: join-token list, join-token revoke
  cluster status      show the machines, leaders, quorum, versions and certificate expiry
  config set KEY VALUE
                      change a setting of all machines; also: config list, config get, config unset
  cluster upgrade FILE
                      install a new version on one machine at a time
  cluster rotate-keys replace the CA, the secrets key and the internal passwords
  cluster remove NAME remove a dead machine, and revoke its identity
  cluster recover     restore the quorum from one surviving master

Maintenance
  drain AGENT         stop all tasks on an agent, prevent new ones, and wait until the agent is empty
  undrain AGENT       reactivate a drained agent
  rebalance [APP...]  move stateless instances to new or emptier agents; shows the plan first
  notify add URL      send problems to a webhook, Slack or e-mail; also: notify list, notify test, notify remove
  backup FILE         download a backup of the cluster; --list shows the scheduled ones
  restore FILE        show what a backup would change, and restore it

Security
  team add NAME       add a team with its group, quota and policy; also: team list, team set, team remove
  user add NAME --role ROLE
                      add an admin, deployer, viewer or framework; also: user list, user remove, user reset
  doctor              check authentication, ACLs and TLS of a cluster, and show how to enable them
  can PRINCIPAL ACTION OBJECT --acls=FILE
                      check whether an ACL file allows an action, and show the rule that applies
  session list        list the logins that expire; also: session revoke
  token create NAME   create a token for CI that is limited to a team; also: token list, token revoke
  token PRINCIPAL --key=FILE
                      sign a token for daemons that you configured by hand
  certs DIR           create a certificate authority and TLS certificates for a test cluster

Migration
  import marathon     import apps and running tasks from Apache Marathon's ZooKeeper state; try --dry-run first

Mesos frameworks
  example NAME [DIR]  write an example, such as spark, mpi or cassandra, to a directory; without NAME, list them
  framework config NAME
                      print or write the addresses, certificate and secret that a stock framework needs
  spark-driver        print the path of the driver JAR that replaces libmesos for Spark and other JVM frameworks

Shell
  completion SHELL    print a script that completes commands and app names in bash, zsh or fish

Mesolite development
  replay DIR          replay a master's recording

Examples
  mesolite apply web.json
  mesolite explain /shop/web
  mesolite logs /shop/web --stderr -n 50
  mesolite logs /shop/web -f
  mesolite ps --master http://10.0.0.5:5050

Commands connect to the master at --master (or MESOLITE_MASTER; default http://127.0.0.1:5050) and to Marathon at --marathon
(or MESOLITE_MARATHON; default http://127.0.0.1:8080). If only Marathon is specified, they use the master that Marathon uses.
Both options accept a comma-separated list or a zk:// address. Without them, commands use the current context, if there is one.
This does not apply to the daemons, up, down, init, join, leave, volume-disk, can, token, certs, import, convert, spark-driver and replay. For https:// addresses,
set MESOLITE_CA_FILE to trust a certificate authority in addition to those of the system.

Every listing accepts --json, and --watch to keep it up to date.
Run "mesolite COMMAND --help" for the options of a command, and "mesolite --version" for the version.
`;

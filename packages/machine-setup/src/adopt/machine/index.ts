export { carriedFlags } from "./carried-flags.ts";
export type { MachineSurvey, SettingFiles } from "./machine-survey.ts";
export { refuseUnmanaged } from "./refuse-unmanaged.ts";
export { restartDaemons, stopDaemons } from "./stop-daemons.ts";
export { surveyLines } from "./survey-lines.ts";
export { surveyMachine } from "./survey-machine.ts";
export { takeOverMachine } from "./take-over-machine.ts";

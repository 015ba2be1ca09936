// The program that runs inside a run's namespaces, or carries out a parallel run.
// See runner/run/controller/protocol.ts.
import { storedRunTask } from '../batch/parallel/run-task.js';
import { examineTask } from '../doctor/examine-system.js';
import { namespacesTask } from '../doctor/try-namespaces.js';
import { openTarget } from '../open/open-target.js';
import { serveTasks } from '../../runner/run/controller/inside.js';
import { recordTask } from '../../runner/run/controller/record-task.js';

serveTasks([recordTask, examineTask, namespacesTask, storedRunTask], openTarget);

// The program that runs inside a run's namespaces; see app/run/controller/protocol.ts.
import { examineTask } from '../doctor/examine-system.js';
import { namespacesTask } from '../doctor/try-namespaces.js';
import { serveTasks } from '../run/controller/inside.js';
import { recordTask } from '../run/controller/record-task.js';

serveTasks([recordTask, examineTask, namespacesTask]);

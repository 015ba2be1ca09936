// The program that runs inside a run's namespaces; see app/run/controller/protocol.ts.
import { serveTasks } from '../run/controller/inside.js';
import { recordTask } from '../run/controller/record-task.js';

serveTasks([recordTask]);

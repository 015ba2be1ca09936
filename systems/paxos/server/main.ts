import { runAsProcess } from '../../shared/real-machine.js';
import { paxosServer } from './program.js';

runAsProcess(paxosServer);

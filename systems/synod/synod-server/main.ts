import { runAsProcess } from '../../shared/real-machine.js';
import { synodServer } from './program.js';

runAsProcess(synodServer);

import type { Deployment } from '../../../../src/internal.js';
import type { Hints } from '../../../shared/choose/candidate.js';
import { classifyServices, type Classified } from '../../../shared/choose/kinds.js';
import { hintsFor } from '../../../shared/choose/last-resort.js';
import type { Project } from '../read/project.js';
import { factsOf } from './facts.js';

/** Classifies the services of a compose file, in its order. */
export function classifyProject(project: Project, databases?: Hints, choice: Deployment = {}): Classified[] {
  const names = Object.keys(project.file.services);
  const services = names.map((name) => factsOf(project, name));
  const declared = names.map((name) => factsOf({ ...project, images: {} }, name));
  return classifyServices(services, hintsFor(services, { ...choice, databases: databases ?? [] }), declared);
}

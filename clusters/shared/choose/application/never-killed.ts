/** Decides which services of an application no fault may kill, and tells the user. */
import type { Deployment } from '../../../../src/internal.js';
import type { Classified, Group } from '../kinds.js';
import { tmpfsUseOf } from '../tmpfs.js';
import type { Application } from './application.js';

/** Returns why a kill might cost a service its data. */
type Doubt = (service: Classified) => string | undefined;

export class NeverKilled {
  constructor(
    private readonly application: Application,
    private readonly deployment: Deployment,
    private readonly doubt: Doubt,
  ) {}

  /** Undefined for a service that may be killed. `alsoKill` overrules only the doubts. */
  reasonFor(service: Classified): string | undefined {
    const isWanted = this.deployment.alsoKill?.includes(service.name) === true;
    return this.#firmReasonFor(service) ?? (isWanted ? undefined : this.doubt(service));
  }

  linesAbout(services: Group): readonly string[] {
    const spared = services.filter((service) => this.reasonFor(service) !== undefined);
    if (spared.length === 0) return [];
    const line = `Never killed: ${spared.map((service) => `${service.name} (${this.reasonFor(service)})`).join(', ')}`;
    const doubted = spared.find((service) => this.#firmReasonFor(service) === undefined);
    if (doubted === undefined) return [line];
    return [line, `To test such a kill anyway: export const alsoKill = ['${doubted.name}']`];
  }

  #firmReasonFor(service: Classified): string | undefined {
    if (this.application.is(service, 'outside')) return 'it is an outside service';
    if (this.deployment.neverKill?.includes(service.name) === true) return 'it is in neverKill';
    const { dataOnTmpfs } = tmpfsUseOf(service);
    return dataOnTmpfs === undefined ? undefined : `its data is on the tmpfs ${dataOnTmpfs}`;
  }
}

import type { LoginStep } from './reader.js';
import type { Failure } from './tls.js';

/** What a trial knows about its connection, and where its result goes. */
export interface TrialSite {
  readonly database: string;
  client(): string;
  /** Whether the client has begun the handshake, and so has been sent the certificate. */
  hasShakenHands(): boolean;
  hasOwnCertificate(): boolean;
  worked(): void;
  failed(failure: Failure): void;
}

/** Follows a login whose TLS the proxy has ended, and tells whether that may be why it fails. */
export class LoginTrial {
  readonly #site: TrialSite;
  #stage: 'handshake' | 'talking' | 'may-bind' | 'may-check' | 'over' = 'handshake';

  constructor(site: TrialSite) {
    this.#site = site;
  }

  /** The client has sent something through TLS, so it has no objection to what came before. */
  clientSpoke(): void {
    if (this.#stage !== 'over') this.#stage = 'talking';
  }

  step(step: LoginStep): void {
    if (this.#stage === 'over') return;
    this.#stage = step === 'may-bind' || step === 'may-check' ? step : 'over';
    if (step === 'accepted') this.#site.worked();
    if (step === 'refused' || step === 'refused-at-once') this.#refused(step);
  }

  clientLeft(): void {
    const site = this.#site;
    const stage = this.#stage;
    this.#stage = 'over';
    if (stage === 'may-check' || (stage === 'handshake' && site.hasShakenHands())) {
      const clause = `${site.client()} hung up after it saw faultline's certificate for ${site.database}`;
      site.failed({ clause, mayBeProbe: false });
    } else if (stage === 'may-bind') {
      const when = `when ${site.database} asked for a password without channel binding`;
      site.failed({ clause: `${site.client()} hung up ${when}`, mayBeProbe: true });
    }
  }

  serverLeft(error: NodeJS.ErrnoException | undefined): void {
    if (this.#stage !== 'over' && error?.code?.startsWith('ERR_SSL') === true)
      this.#site.failed({ clause: `${this.#site.database} did not accept faultline's TLS`, mayBeProbe: false });
    this.#stage = 'over';
  }

  /** A wrong or missing password is refused without the proxy too. */
  #refused(step: LoginStep): void {
    const site = this.#site;
    const refused = `${site.database} refused a login`;
    if (site.hasOwnCertificate())
      site.failed({ clause: `${refused} whose client certificate faultline cannot pass on`, mayBeProbe: false });
    else if (step === 'refused-at-once')
      site.failed({ clause: `${refused} that faultline had decrypted`, mayBeProbe: true });
  }
}

/** A TCP address. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** Set for an `https://` address. Only an application, or a known database with that scheme, gets one. */
  readonly usesTls?: true;
  /** The path in an application's address, such as `/api`. */
  readonly basePath?: string;
}

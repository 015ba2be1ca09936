/** The part of the pg package that faultline uses. The package includes no types. */
declare module 'pg' {
  import type { PgPoolClient } from 'bullmq';

  export class Client {
    constructor(config: object);
    on(event: 'error', listener: () => void): this;
    on(event: 'notice', listener: (notice: { readonly routine?: string; readonly message: string }) => void): this;
    once(event: 'notification', listener: (notification: { readonly payload: string }) => void): this;
    connect(): Promise<void>;
    end(): Promise<void>;
    query(
      text: string | { readonly name: string; readonly text: string; readonly values: readonly unknown[] },
      values?: readonly unknown[],
    ): Promise<{
      readonly rows: readonly Record<string, unknown>[];
      readonly rowCount: number | null;
      readonly command: string;
    }>;
  }

  /** An error that the server has reported. */
  export class DatabaseError extends Error {}

  export class Pool {
    constructor(config: object);
    on(event: 'error', listener: () => void): this;
    on(event: 'connect', listener: (client: Client) => void): this;
    connect(): Promise<PgPoolClient>;
    query: Client['query'];
    end(): Promise<void>;
  }
}

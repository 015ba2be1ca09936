import type { MiddlewareHandler } from 'hono';

/** Allows scripts, styles and images only from this server, and forbids framing its pages. */
const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; " +
  "form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/** Default headers for every response. */
const HEADERS: Readonly<Record<string, string>> = {
  'Content-Security-Policy': POLICY,
  'X-Content-Type-Options': 'nosniff',
  'X-Frame-Options': 'DENY',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cache-Control': 'private, no-cache',
};

const LOOPBACK = /^(localhost|127(\.\d{1,3}){3}|::1|\[::1\])$/i;

/**
 * Allows only GET and HEAD. If the server is bound to loopback (`local`), it also accepts only loopback host names.
 * This prevents DNS rebinding: a remote page can point its own name here, but cannot call itself localhost.
 */
export function guard(local: boolean): MiddlewareHandler {
  return async (context, next) => {
    const { method } = context.req.raw;
    if (method !== 'GET' && method !== 'HEAD')
      context.res = new Response('Only GET and HEAD requests are allowed.\n', {
        status: 405,
        headers: { Allow: 'GET, HEAD' },
      });
    else if (local && !isLocalName(context.req.header('host') ?? new URL(context.req.url).host))
      context.res = new Response(
        'This server answers only to localhost. To reach it by another name, start it with --host.\n',
        { status: 403 },
      );
    else await next();
    for (const [name, value] of Object.entries(HEADERS))
      if (!context.res.headers.has(name)) context.res.headers.set(name, value);
  };
}

/** Whether an address is reachable only from this machine. */
export function isLoopback(host: string): boolean {
  return LOOPBACK.test(host);
}

function isLocalName(host: string): boolean {
  return isLoopback(host.replace(/:\d+$/, ''));
}

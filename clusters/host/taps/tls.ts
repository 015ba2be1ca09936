/** What the settings of a connection say about TLS. Each function reads the `context` of a mention. */

const ON = String.raw`(=|":)\s*(true|yes|on|1|require)`;
const STRICT = [
  /verify[-_]?(ca|full|identity)/i,
  /(ssl|tls)[-_]?(root[-_]?cert|ca|cert|key)([-_]?(file|path))?=/i,
  new RegExp(String.raw`(channel[-_ ]?binding|reject[-_]?unauthorized|verify\w*)${ON}`, 'i'),
  /sslaccept=strict|[?&](tls|ssl)=true/i,
];
const DEMAND = new RegExp(String.raw`\b(rediss|valkeys):|scheme=tls|(ssl|tls)([-_ ]?(mode|enabled))?${ON}`, 'i');
const REFUSAL = /(ssl|tls)([-_ ]?(mode|enabled))?=\s*(disabled?|false|no|off|0)(?![\w-])/i;

/** Whether the client would notice a proxy inside its TLS. */
export function checksCertificate(context: string): boolean {
  return STRICT.some((pattern) => pattern.test(context));
}

export function demandsTls(context: string): boolean {
  return DEMAND.test(context);
}

export function refusesTls(context: string): boolean {
  return REFUSAL.test(context) && !demandsTls(context);
}

import type { Instance } from './deployment.js';

/** Returns only the fields of an instance, which are those that a plan stores. */
export function instanceOf({
  service,
  label,
  hasClients,
  tier,
  isStateless,
  isImplied,
  isBehindProxy,
  hasHttpPort,
  isAddressed,
  isOutside,
  whyNotStopped,
  operator,
  tmpfs,
}: Instance): Instance {
  const place = { ...(tier !== undefined && { tier }), ...(isStateless && { isStateless }) };
  return {
    service,
    label,
    hasClients,
    ...place,
    ...(isImplied && { isImplied }),
    ...(isBehindProxy && { isBehindProxy }),
    ...(hasHttpPort && { hasHttpPort }),
    ...(isAddressed && { isAddressed }),
    ...(isOutside && { isOutside }),
    ...(whyNotStopped !== undefined && { whyNotStopped }),
    ...(operator !== undefined && { operator }),
    ...(tmpfs && { tmpfs }),
  };
}

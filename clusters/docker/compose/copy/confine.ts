import type { Service } from '../read/project.js';

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** Settings that affect only the container. A copy has no others, so a new Compose feature cannot reach the host. */
const KEPT = words(`blkio_config cap_drop command configs cpu_count cpu_percent cpu_period cpu_quota cpu_shares cpus
  cpuset depends_on dns dns_opt dns_search domainname entrypoint env_file environment expose group_add healthcheck
  hostname init mac_address mem_limit mem_reservation mem_swappiness memswap_limit network_mode networks oom_score_adj
  pids_limit platform read_only runtime secrets security_opt shm_size stdin_open stop_grace_period stop_signal
  storage_opt sysctls tmpfs tty ulimits user volumes_from working_dir`);

/**
 * Settings that the copy replaces or does not need. Labels are among them because proxies and watchers on the same
 * engine act on labels, and would send real traffic to the copy.
 */
const REPLACED = words(`annotations attach build cap_add container_name deploy develop extra_hosts image
  label_file labels links logging ports post_start pre_start pre_stop profiles pull_policy pull_refresh_after restart
  scale volumes`);

const NAMESPACES = ['pid', 'ipc', 'cgroup'];
const FOREIGN_NAMESPACE = /^(host$|container:)/;
/** `systempaths=unconfined` opens the host's /proc and /sys. */
const UNMASKED_PATHS = /^systempaths/;
const HOST_GATEWAY = /[=:]host-gateway$/;
const HOST_CAPABILITY =
  /^(CAP_)?(ALL|SYS_(ADMIN|BOOT|MODULE|RAWIO|TIME)|DAC_READ_SEARCH|MAC_\w+|BPF|SYSLOG|AUDIT_CONTROL)$/i;

/** Removes a service's access to the host. `removed` lists what the service may miss. */
export function confine(original: Service, internet: boolean): { service: Service; removed: string[] } {
  const settings = Object.entries(original);
  const service: Service = Object.fromEntries(settings.filter(([key, value]) => isKept(key, value)));
  const removed = settings.filter(([key, value]) => isMissed(key, value)).map(([key]) => key);
  const without = (values: readonly string[], pattern: RegExp): string[] => {
    removed.push(...values.filter((value) => pattern.test(value)));
    return values.filter((value) => !pattern.test(value));
  };
  const { cap_add, security_opt, extra_hosts, pre_start, post_start, deploy } = original;
  if (cap_add) service.cap_add = without(cap_add, HOST_CAPABILITY);
  if (security_opt) service.security_opt = without(security_opt, UNMASKED_PATHS);
  // The original's published ports are on the host.
  if (extra_hosts) service.extra_hosts = internet ? extra_hosts : without(extra_hosts, HOST_GATEWAY);
  // faultline runs these hooks itself.
  if (pre_start?.some(({ privileged }) => privileged === true)) removed.push('privileged in pre_start');
  if (post_start) service.post_start = post_start.map((hook) => ({ ...hook, privileged: false }));
  if (deploy?.resources?.limits) service.deploy = { resources: { limits: deploy.resources.limits } };
  return { service, removed };
}

function isKept(key: string, value: unknown): boolean {
  const isPrivateNamespace = NAMESPACES.includes(key) && !FOREIGN_NAMESPACE.test(String(value));
  return KEPT.has(key) || isPrivateNamespace;
}

/** Whether the copy lacks a setting that had an effect. */
function isMissed(key: string, value: unknown): boolean {
  return !isKept(key, value) && !REPLACED.has(key) && !key.startsWith('x-') && value !== false;
}

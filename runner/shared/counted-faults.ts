interface Fault {
  readonly effect?: { readonly observed: boolean };
  readonly uncounted?: string;
}

/** Whether a fault took effect and could have exposed a bug. */
export function counts({ effect, uncounted }: Fault): boolean {
  return effect?.observed === true && uncounted === undefined;
}

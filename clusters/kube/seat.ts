import { controllerOf, hasRandomName, isStaying, type Pod } from './objects.js';
import type { Target } from './selection.js';
import type { PodWatch } from './watch.js';

/** How long after a helper's end the watch may take to show that its pod or container has ended too. */
export const NEWS_MS = 10_000;

/** The place of a node, which one pod after another takes. */
export class Seat {
  #name: string;

  /** `known` has the UIDs of the pods that cannot be a successor. All seats share it. */
  constructor(
    readonly target: Target,
    readonly watch: PodWatch,
    private readonly known: Set<string>,
  ) {
    this.#name = target.pod.metadata.name;
  }

  /** Undefined between one pod and the next. */
  get pod(): Pod | undefined {
    const pod = this.watch.pod(this.#name);
    if (pod !== undefined || !hasRandomName(this.target.pod)) return pod;
    const successor = this.watch.pods.find((other) => this.#maySucceed(other));
    if (successor === undefined) return undefined;
    this.known.add(successor.metadata.uid);
    this.#name = successor.metadata.name;
    return successor;
  }

  #maySucceed(pod: Pod): boolean {
    const { uid } = pod.metadata;
    const controller = controllerOf(this.target.pod);
    if (controller === undefined || controllerOf(pod)?.uid !== controller.uid) return false;
    return !this.known.has(uid) && isStaying(pod, uid);
  }
}

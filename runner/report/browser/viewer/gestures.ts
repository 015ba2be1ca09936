/** How many pixels the pointer may slip during a click. */
const SLIP = 5;

/** What a drag does. Positions are pixels from the left edge of the canvas. */
export interface Drag {
  /** The CSS cursor that announces it. */
  readonly cursor: string;
  move(x: number, event: PointerEvent): void;
  /** `completed` is false if the drag was canceled or the pointer returned to its starting point. */
  end(completed: boolean): void;
}

export interface Gestures {
  /** The drag that would start with this event. */
  drag(event: PointerEvent): Drag;
  click(event: PointerEvent): void;
  hover?(event: PointerEvent): void;
  /** One finger moved from `from` to `to` while the other rested at `anchor`. */
  pinch?(anchor: number, from: number, to: number): void;
}

/** Turns the pointer events of a canvas into clicks, drags and pinches. Escape cancels a drag. */
export function recognize(canvas: HTMLCanvasElement, gestures: Gestures): void {
  const pointers = new Map<number, number>();
  let press: { readonly x: number; readonly drag: Drag; moved: boolean } | undefined;
  const finish = (completed: boolean): void => {
    if (press?.moved === true) press.drag.end(completed);
    press = undefined;
  };
  canvas.addEventListener('pointerdown', (event) => {
    if (event.button !== 0) return;
    finish(false);
    pointers.set(event.pointerId, event.offsetX);
    canvas.setPointerCapture(event.pointerId);
    if (pointers.size === 1) press = { x: event.offsetX, drag: gestures.drag(event), moved: false };
  });
  canvas.addEventListener('pointermove', (event) => {
    const { pointerId, offsetX: x } = event;
    const before = pointers.get(pointerId);
    if (before === undefined) {
      canvas.style.cursor = gestures.drag(event).cursor;
      gestures.hover?.(event);
      return;
    }
    pointers.set(pointerId, x);
    const anchor = [...pointers].find(([id]) => id !== pointerId)?.[1];
    if (anchor !== undefined) gestures.pinch?.(anchor, before, x);
    if (press === undefined) return;
    press.moved ||= Math.abs(x - press.x) > SLIP;
    if (press.moved) press.drag.move(x, event);
  });
  canvas.addEventListener('pointerup', (event) => {
    if (press?.moved === false) gestures.click(event);
    finish(press !== undefined && Math.abs(event.offsetX - press.x) > SLIP);
  });
  for (const type of ['pointerup', 'pointercancel', 'lostpointercapture'] as const)
    canvas.addEventListener(type, (event) => {
      pointers.delete(event.pointerId);
      finish(false);
    });
  const cancel = (event: KeyboardEvent): void => {
    if (event.key !== 'Escape' || press === undefined) return;
    event.stopPropagation();
    finish(false);
  };
  window.addEventListener('keydown', cancel, { capture: true });
}

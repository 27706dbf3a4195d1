/** What surrounded the element that had the focus last, from the inside out. */
let around: readonly EventTarget[] = [];
/** The same outside of dialogs. The button that has opened one may be gone when it closes. */
let behind = around;

/** A focused element may be removed, hidden or disabled. The focus would then fall to the body, and screen readers would lose their place. */
export function keepFocus(): void {
  const check = (): void => {
    if (around.length > 0 && document.activeElement === document.body) requestAnimationFrame(restoreFocus);
  };
  addEventListener('focusin', (event) => {
    around = event.composedPath().slice(1);
    const dialog = around.findIndex((part) => part instanceof HTMLDialogElement);
    if (dialog < 0) behind = around;
    else around = [...around.slice(0, dialog + 1), ...behind];
  });
  addEventListener('focusout', check);
  // Not every browser sends an event when the element is removed.
  new MutationObserver(check).observe(document.body, { childList: true, subtree: true });
}

/** If nothing has the focus, the nearest part of the page that is still there gets it. */
export function restoreFocus(): void {
  for (const part of [...around, document.querySelector('main')]) {
    if (document.activeElement !== document.body) return;
    if (!(part instanceof HTMLElement) || !part.matches('li, section, [popover], dialog, main')) continue;
    if (!part.hasAttribute('tabindex')) part.tabIndex = -1;
    part.focus({ preventScroll: true });
  }
}

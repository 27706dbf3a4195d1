/**
 * The first click of a double click may put something else under the pointer: a confirmation, the backdrop of a dialog, or the next row
 * of a list. The reader has not seen that yet, so a repeated click counts only for the control that got the first one,
 * and only while that has the same text.
 */
export function guardDoubleClicks(): void {
  let first: { readonly control: Element | null; readonly text: string | undefined } | undefined;
  const check = (event: MouseEvent): void => {
    const control = event.target instanceof Element ? event.target.closest('button, a, dialog') : null;
    if (event.detail === 1) first = { control, text: control?.textContent };
    if (event.detail < 2 || control === null || (control === first?.control && control.textContent === first.text))
      return;
    event.preventDefault();
    event.stopPropagation();
  };
  // Pressing the button would already move the focus, and select a word.
  for (const type of ['mousedown', 'click'] as const) addEventListener(type, check, { capture: true });
}

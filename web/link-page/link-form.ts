/** Draws the one form of the plain page. */
import { plainPageId, plainPagePath, type SignUpField } from '#schema/account-links.ts';
import { GraphError } from '#server/client/client.ts';

interface Field {
  readonly label: string;
  readonly control: HTMLInputElement | HTMLSelectElement;
  readonly read: () => unknown;
}

export interface View {
  readonly title: string;
  readonly text: string;
  readonly fields?: readonly Field[];
  readonly button?: string;
  readonly act?: (values: Readonly<Record<string, unknown>>) => Promise<void>;
  /** The form is sent at once. Its button is for another attempt. */
  readonly sendsItself?: boolean;
}

const inputTypes: Readonly<Record<string, Partial<HTMLInputElement>>> = {
  Boolean: { type: 'checkbox', required: false },
  Int: { type: 'number' },
  Float: { type: 'number', step: 'any' },
  DateTime: { type: 'date' },
};

/** Replaces the page of the app, if its client has loaded this script. */
export function replaceApp(): void {
  const viewport = element('meta', { name: 'viewport', content: 'width=device-width, initial-scale=1' });
  const head = element('head', {}, viewport, element('link', { rel: 'stylesheet', href: `${plainPagePath}page.css` }));
  const body = element('body', {}, element('main', { id: plainPageId }));
  document.documentElement.replaceWith(element('html', { lang: 'en' }, head, body));
}

export function show(view: View): void {
  const heading = element('h1', { tabIndex: -1 }, view.title);
  const form = view.act && formOf(view);
  document.title = view.title;
  document.getElementById(plainPageId)?.replaceChildren(heading, element('p', {}, view.text), form ?? '');
  // Screen readers then announce the new content.
  heading.focus();
  if (view.sendsItself) form?.querySelector('button')?.click();
}

/** The hidden name tells password managers whose password it is. */
export function passwordFields(name: string, autocomplete: 'current-password' | 'new-password'): readonly Field[] {
  const account = element('input', { name: 'name', hidden: true, autocomplete: 'username', value: name });
  const control = element('input', { name: 'password', type: 'password', required: true, autocomplete });
  return [
    { label: '', control: account, read: () => name },
    { label: autocomplete === 'new-password' ? 'New password' : 'Password', control, read: () => control.value },
  ];
}

export function signUpField({ name, type, values }: SignUpField): Field {
  const label = labelOf(name);
  if (values) {
    const options = ['', ...values].map((value) => element('option', { value }, labelOf(value)));
    const select = element('select', { name, required: true }, ...options);
    return { label, control: select, read: () => select.value };
  }
  const control = element('input', { name, required: true, dir: 'auto', autocapitalize: 'none', ...inputTypes[type] });
  const read = (): unknown => {
    if (control.type === 'checkbox') return control.checked;
    return control.type === 'number' ? control.valueAsNumber : (control.valueAsDate ?? control.value.trim());
  };
  return { label, control, read };
}

function formOf({ act, button: text = '', fields = [] }: View): HTMLFormElement {
  const [problem, button] = [element('p', { role: 'alert' }), element('button', {}, text)];
  const labels = fields.map(({ control, label }) => (control.hidden ? control : element('label', {}, label, control)));
  const form = element('form', {}, ...labels, problem, button);
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    if (button.ariaDisabled === 'true') return;
    button.ariaDisabled = 'true';
    problem.textContent = '';
    void act?.(Object.fromEntries(fields.map(({ control, read }) => [control.name, read()])))
      .catch((error: unknown) => (problem.textContent = problemOf(error)))
      .finally(() => (button.ariaDisabled = 'false'));
  });
  return form;
}

function problemOf(error: unknown): string {
  if (!(error instanceof GraphError)) return 'That did not work. Try again.';
  const { code, field, isFinal, message, reason } = error;
  if (reason === 'CREDENTIALS_WRONG') return 'The password is wrong.';
  if (code === 'RATE_LIMITED') return 'Too many attempts. Wait a few minutes and try again.';
  if (code === 'CONFLICT' && field) return `This ${labelOf(field).toLowerCase()} is taken.`;
  return isFinal ? `${capitalized(message.replace(/\.$/, ''))}.` : 'The server does not answer. Try again.';
}

/** `firstName` and `FIRST_NAME` become `First name`. */
function labelOf(name: string): string {
  return capitalized(name.replaceAll(/([a-z])([A-Z])|_/g, '$1 $2').toLowerCase());
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]>,
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const made = document.createElement(tag);
  made.append(...children);
  return Object.assign(made, properties);
}

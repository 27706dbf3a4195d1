import { createElement } from 'react';
import type { ReactElement } from 'react';
import { createRoot } from 'react-dom/client';
import { flushSync } from 'react-dom';
import { vi } from 'vitest';

// React reads the current event from `window`, and checks whether the focus is in a frame.
vi.stubGlobal('window', { HTMLIFrameElement: Object });

/** The parts of a document that React needs to run a component without output. */
function emptyDocument(): HTMLElement {
  const element = { nodeType: 1, nodeName: 'DIV', tagName: 'DIV', namespaceURI: 'http://www.w3.org/1999/xhtml' };
  const events = { addEventListener: () => undefined, removeEventListener: () => undefined };
  const ownerDocument = { nodeType: 9, ...events, activeElement: null, defaultView: null };
  return { ...element, ...events, ownerDocument, textContent: '', firstChild: null } as unknown as HTMLElement;
}

export interface RunningHook<Props, Result> {
  /** The result of the latest run. */
  readonly result: () => Result;
  readonly rerun: (props: Props) => void;
  readonly stop: () => void;
}

/**
 * Runs a hook as React does, including effects, in a component without output. `within`: wraps this component, for example in a provider.
 */
export function runHook<Props, Result>(
  hook: (props: Props) => Result,
  first: Props,
  within: (child: ReactElement) => ReactElement = (child) => child,
): RunningHook<Props, Result> {
  const root = createRoot(emptyDocument());
  let last: { readonly result: Result } | null = null;
  const Probe = ({ props }: { readonly props: Props }): null => {
    last = { result: hook(props) };
    return null;
  };
  const rerun = (props: Props): void => flushSync(() => root.render(within(createElement(Probe, { props }))));
  rerun(first);
  return {
    result: () => {
      if (last === null) throw new Error('the hook has not run');
      return last.result;
    },
    rerun,
    stop: () => flushSync(() => root.unmount()),
  };
}

import { useBlocker, useNavigate } from '@tanstack/react-router';
import { GraphiQL, HISTORY_PLUGIN, type GraphiQLProps } from 'graphiql';
import { Suspense, use, useRef, useState, useEffect } from 'react';
import type { KeyboardEvent, ReactNode, RefObject } from 'react';
import { useGraphiQL, useGraphiQLActions, useGraphiQLSettings } from '@graphiql/react';
import { Plus, X, Link2, RefreshCw } from 'lucide-react';
import { pagePath } from '../connection/page-client.ts';
import { loadingPage } from '../chunks.tsx';
import { IconButton } from '../parts/icon-button.tsx';
import { browserStorage, stored } from '../parts/stored.ts';
import { useTheme } from '../parts/theme.ts';
import { useValidSearch, playgroundSearchOf } from '../shell/page-search.ts';
import { AnswerSources, TableError } from './answer-sources.tsx';
import { appDocs } from './app-docs.tsx';
import { examples } from './examples.ts';
import { PlansSwitch } from './plans-switch.tsx';
import { transport } from './run-operation.ts';
import { urlOfOperation, unpackText, type TabContent } from './operation-url.ts';
import 'graphiql/setup-workers/vite';
import '@graphiql/react/style.css';
import '@graphiql/plugin-doc-explorer/style.css';
import '@graphiql/plugin-history/style.css';
import 'graphiql/graphiql.css';
import '../styles/graphiql.css';
import '../styles/playground.css';

// These files replace GraphiQL's single style sheet, which contains its fonts. The client has its own.

const plugins = [HISTORY_PLUGIN];

/** The initial content of the editors: what the URL contains, otherwise what the reader last wrote there, otherwise the examples. */
interface Opening {
  readonly query: string | null;
  readonly variables: string | null;
  readonly operationName: string | undefined;
  readonly tabs: readonly TabContent[];
}

/** GraphiQL over the page's own connection. The URL also contains the content of the open tab. */
export function PlaygroundPage(): ReactNode {
  const { q, v, op } = useValidSearch(playgroundSearchOf);
  useKeptAddress();
  // Read once, from the URL with which the page was opened. Later the URL follows the editors.
  const [opening] = useState(() => open({ q, v, op }));
  return (
    <Suspense fallback={loadingPage}>
      <Editors opening={opening} />
    </Suspense>
  );
}

function Editors(props: { readonly opening: Promise<Opening> }): ReactNode {
  const { query, variables, operationName, tabs } = use(props.opening);
  const theme = useTheme();
  const wayOut = useWayOut();
  const onTabChange = useAddress();
  const container = useRef<HTMLDivElement>(null);
  return (
    <div className="playground" onKeyDownCapture={wayOut}>
      <PlaygroundHead />
      <GraphiQL
        transport={transport}
        defaultTabs={[...tabs]}
        {...(query === null ? {} : { initialQuery: query })}
        {...(variables === null ? {} : { initialVariables: variables })}
        plugins={plugins}
        brand={<OperationTabs />}
        containerRef={container}
        referencePlugin={appDocs}
        storage={editorStorage}
        forcedTheme={theme}
        showPersistHeadersSettings={false}
        onTabChange={onTabChange}
      >
        <EditorLook />
        <ChosenOperation name={operationName} />
        <NoBanner container={container} />
        <GraphiQL.Footer>
          <TableError />
          <AnswerSources />
        </GraphiQL.Footer>
      </GraphiQL>
    </div>
  );
}

/** Selects the operation that the URL names, once the editor has read its text. */
function ChosenOperation({ name }: { readonly name: string | undefined }): null {
  const hasEditor = useGraphiQL(({ queryEditor }) => queryEditor !== undefined);
  const actions = useGraphiQLActions();
  useEffect(() => {
    if (hasEditor && name !== undefined) actions.setOperationName(name);
  }, [hasEditor, name, actions]);
  return null;
}

/** GraphiQL marks its top bar as the banner of the page. The console has its own, and a page may have only one. */
function NoBanner({ container }: { readonly container: RefObject<HTMLElement | null> }): null {
  useEffect(() => container.current?.querySelector('[role=banner]')?.removeAttribute('role'), [container]);
  return null;
}

/** The sizes of GraphiQL's settings. It applies them only to editors that are open when the reader chooses. */
const FONT_SIZES_PX = { compact: 12, default: 13, large: 14, xl: 16 };

/** Gives the editors the font of the page in the chosen size, and wraps long lines, so that nothing runs off them. */
function EditorLook(): null {
  const query = useGraphiQL(({ queryEditor }) => queryEditor);
  const variables = useGraphiQL(({ variableEditor }) => variableEditor);
  const headers = useGraphiQL(({ headerEditor }) => headerEditor);
  const response = useGraphiQL(({ responseEditor }) => responseEditor);
  const fontSize = FONT_SIZES_PX[useGraphiQLSettings().fontSize];
  useEffect(() => {
    const fontFamily = getComputedStyle(document.documentElement).getPropertyValue('--mono');
    // Without `editContext` they take keys in a text area. GraphiQL focuses that on Enter, and the page's shortcuts leave it alone.
    for (const editor of [query, variables, headers, response])
      editor?.updateOptions({ fontFamily, fontSize, wordWrap: 'on', wrappingIndent: 'indent', editContext: false });
    query?.updateOptions({ folding: false, lineDecorationsWidth: 8, scrollbar: { verticalScrollbarSize: 6 } });
  }, [query, variables, headers, response, fontSize]);
  return null;
}

/** GraphiQL asks for the `length` only after a write has failed, which none does here. */
const editorStorage = { ...browserStorage, length: 0, clear: () => browserStorage.removeAll('graphiql:') };

async function open({ q, v, op }: Readonly<Record<'q' | 'v' | 'op', string | undefined>>): Promise<Opening> {
  const [query, variables, shown] = await Promise.all([unpackText(q), unpackText(v), examples()]);
  renewExamples(shown, { keepsTabs: query !== null });
  if (query === null) return { query, variables: null, operationName: undefined, tabs: shown };
  // On a first visit these tabs are opened, and the first one must have the content of the editors.
  return { query, variables, operationName: op, tabs: [{ query, variables }, ...shown] };
}

const SUPPLIED_KEY = 'graphiql:examples';

/** Examples fit the reader and the graph of one visit. So GraphiQL keeps its tabs for the next one only if the reader has changed them. */
function renewExamples(shown: readonly TabContent[], { keepsTabs }: { readonly keepsTabs: boolean }): void {
  const textOf = (tabs: readonly TabContent[]): string =>
    tabs.map(({ query, variables }) => `${query}${variables ?? ''}`).join();
  const kept = stored(browserStorage, 'graphiql:tabState') as { readonly tabs?: readonly TabContent[] } | null;
  if (kept?.tabs && (keepsTabs || textOf(kept.tabs) !== browserStorage.getItem(SUPPLIED_KEY))) return;
  for (const key of ['tabState', 'query', 'variables']) browserStorage.removeItem(`graphiql:${key}`);
  browserStorage.setItem(SUPPLIED_KEY, textOf(shown));
}

const settledAfterMs = 400;

/** Writes the content of the open tab into the URL after a pause in typing. */
function useAddress(): NonNullable<GraphiQLProps['onTabChange']> {
  const navigate = useNavigate({ from: '/playground' });
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  return ({ tabs, activeTabIndex }) => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      const tab = tabs[activeTabIndex];
      if (tab === undefined) return;
      // The reader may leave while the URL is compressed.
      const isHere = (): boolean => location.pathname === `${pagePath}/playground`;
      void urlOfOperation(tab).then((search) =>
        isHere() ? navigate({ search, replace: true, resetScroll: false }) : undefined,
      );
    }, settledAfterMs);
  };
}

/** The keys that run an operation and leave the editor, the switch for plans, and a button that copies a link to the content of the editors. */
function PlaygroundHead(): ReactNode {
  return (
    <header className="playground-head">
      <h1>Playground</h1>
      <p className="faint playground-hint">
        <kbd>Ctrl</kbd> <kbd>Enter</kbd> runs it · <kbd>Esc</kbd>, then <kbd>Tab</kbd> leaves the editor
      </p>
      <PlansSwitch />
      <CopyLink />
    </header>
  );
}

/**
 * Ignores links and shortcuts to the playground while it is open: they name no operation, so they would remove the one that the URL has.
 */
function useKeptAddress(): void {
  useBlocker({
    shouldBlockFn: ({ action, current, next }) =>
      action === 'PUSH' && next.pathname === current.pathname && !('q' in next.search),
    enableBeforeUnload: false,
  });
}

/**
 * Lets readers leave an editor by keyboard. Editors use Tab themselves, which would trap readers without a mouse. After Escape the next Tab
 * moves the focus as usual; any other key cancels this.
 */
function useWayOut(): (event: KeyboardEvent) => void {
  const isLeaving = useRef(false);
  return (event) => {
    if (event.key === 'Tab' && isLeaving.current) event.nativeEvent.stopImmediatePropagation();
    if (event.key !== 'Shift') isLeaving.current = event.key === 'Escape';
  };
}

/** The tabs, which stand in GraphiQL's top bar. Arrow keys move along them, Delete closes the active one. */
export function OperationTabs(): ReactNode {
  const tabs = useGraphiQL(({ tabs: all }) => all);
  const active = useGraphiQL(({ activeTabIndex }) => activeTabIndex);
  // The editor loads later, and always begins with the text of the first tab. Another tab would then show that text.
  const isLoading = useGraphiQL(({ queryEditor }) => queryEditor === undefined);
  const actions = useGraphiQLActions();
  const close = (index: number): void => {
    if (tabs.length > 1) actions.closeTab(index);
  };
  const onKeyDown = (event: KeyboardEvent<HTMLElement>): void => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (event.key === 'Delete') close(active);
    if (step === undefined) return;
    const next = (active + step + tabs.length) % tabs.length;
    actions.changeTab(next);
    event.currentTarget.querySelectorAll<HTMLElement>('[role=tab]')[next]?.focus();
  };
  return (
    <div className="operation-tabs" inert={isLoading}>
      <div role="tablist" aria-label="Operations" onKeyDown={onKeyDown}>
        {tabs.map(({ id, title }, index) => (
          <button
            key={id}
            type="button"
            role="tab"
            aria-selected={index === active}
            aria-controls="graphiql-session"
            tabIndex={index === active ? 0 : -1}
            onClick={() => actions.changeTab(index)}
          >
            {title}
          </button>
        ))}
      </div>
      {tabs.length > 1 ? <IconButton icon={X} size={14} label="Close this tab" onClick={() => close(active)} /> : null}
      <IconButton icon={Plus} size={14} label="New tab" onClick={() => actions.addTab()} />
      <IconButton icon={RefreshCw} size={14} label="Load the schema again" onClick={() => void actions.introspect()} />
    </div>
  );
}

const NAME = 'Copy link';
const SAID_MS = 4_000;

/** Copies the URL of the page, and says whether that worked. */
export function CopyLink(): ReactNode {
  const [text, setText] = useState(NAME);
  useEffect(() => {
    const timer = setTimeout(() => setText(NAME), SAID_MS);
    return () => clearTimeout(timer);
  }, [text]);
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(location.href);
      setText('Copied');
    } catch {
      // Browsers offer the clipboard only to pages with https. The reader can copy the URL by hand.
      setText('Copy it from the address bar');
    }
  };
  return (
    <button type="button" className="button" onClick={() => void copy()}>
      <Link2 size={14} aria-hidden /> <span aria-live="polite">{text}</span>
    </button>
  );
}

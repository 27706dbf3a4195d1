import { useBlocker, useNavigate } from '@tanstack/react-router';
import { GraphiQL } from 'graphiql';
import { Suspense, use, useRef, useState, useEffect } from 'react';
import type { ComponentProps, KeyboardEvent, ReactNode } from 'react';
import { useGraphiQL, useGraphiQLActions } from '@graphiql/react';
import { DocExplorerStore } from '@graphiql/plugin-doc-explorer';
import { Plus, X, Link2 } from 'lucide-react';
import type { Sink } from '#server/client/client.ts';
import { graph, pagePath } from '../connection/page-client.ts';
import { loadingPage } from '../chunks.tsx';
import { IconButton } from '../parts/icon-button.tsx';
import { browserStorage } from '../parts/stored.ts';
import { useTheme } from '../parts/theme.ts';
import { useValidSearch, playgroundSearchOf } from '../shell/page-search.ts';
import { AnswerSources } from './answer-sources.tsx';
import { appDocs } from './app-docs.tsx';
import { examples } from './examples.ts';
import { plansOption, PlansSwitch } from './plans-switch.tsx';
import { namedByItsDocument, isStream, post } from './run-operation.ts';
import { urlOfOperation, unpackText, type TabContent } from './operation-url.ts';
import 'graphiql/setup-workers/vite';
import '@graphiql/react/style.css';
import '@graphiql/plugin-doc-explorer/style.css';
import '@graphiql/plugin-history/style.css';
import 'graphiql/graphiql.css';
import '../styles/graphiql.css';
import '../styles/playground.css';

// These files replace GraphiQL's single style sheet, which contains ninety fonts. The client has its own.

type GraphiQlProps = ComponentProps<typeof GraphiQL>;
type Fetcher = GraphiQlProps['fetcher'];

/** The initial content of the editors: what the URL contains, otherwise what the reader last wrote there, otherwise the examples. */
interface Opening {
  readonly query: string | null;
  readonly variables: string | null;
  readonly tabs: readonly TabContent[];
}

/** GraphiQL over the page's own connection. The URL also contains the content of the open tab. */
export function PlaygroundPage(): ReactNode {
  const { q, v, op } = useValidSearch(playgroundSearchOf);
  useKeptAddress();
  // Read once, from the URL with which the page was opened. Later the URL follows the editors.
  const [opening] = useState(() => open({ q, v }));
  return (
    <Suspense fallback={loadingPage}>
      <Editors opening={opening} operationName={op} />
    </Suspense>
  );
}

function Editors(props: { readonly opening: Promise<Opening>; readonly operationName: string | undefined }): ReactNode {
  const { query, variables, tabs } = use(props.opening);
  const theme = useTheme();
  const wayOut = useWayOut();
  const onTabChange = useAddress();
  return (
    <div className="playground" onKeyDownCapture={wayOut}>
      <PlaygroundHead />
      <GraphiQL
        fetcher={fetcher}
        defaultTabs={[...tabs]}
        {...(query === null ? {} : { initialQuery: query })}
        {...(variables === null ? {} : { initialVariables: variables })}
        {...(props.operationName === undefined ? {} : { operationName: props.operationName })}
        referencePlugin={appDocs}
        storage={editorStorage}
        forcedTheme={theme}
        showPersistHeadersSettings={false}
        onTabChange={onTabChange}
      >
        <GraphiQL.Logo>
          <DocExplorerStore>
            <OperationTabs />
          </DocExplorerStore>
          <EditorLook />
        </GraphiQL.Logo>
        <GraphiQL.Footer>
          <AnswerSources />
        </GraphiQL.Footer>
      </GraphiQL>
    </div>
  );
}

/** Gives the editors the font of the page, and wraps long lines, so that nothing runs off them. */
function EditorLook(): null {
  const query = useGraphiQL(({ queryEditor }) => queryEditor);
  const variables = useGraphiQL(({ variableEditor }) => variableEditor);
  const headers = useGraphiQL(({ headerEditor }) => headerEditor);
  const response = useGraphiQL(({ responseEditor }) => responseEditor);
  useEffect(() => {
    const fontFamily = getComputedStyle(document.documentElement).getPropertyValue('--mono');
    for (const editor of [query, variables, headers, response])
      editor?.updateOptions({ fontFamily, fontSize: 13, wordWrap: 'on', wrappingIndent: 'indent' });
    query?.updateOptions({ folding: false, lineDecorationsWidth: 8, scrollbar: { verticalScrollbarSize: 6 } });
  }, [query, variables, headers, response]);
  return null;
}

/** GraphiQL asks for the `length` only after a write has failed, which none does here. */
const editorStorage = { ...browserStorage, length: 0, clear: () => browserStorage.removeAll('graphiql:') };

async function open({ q, v }: { readonly q: string | undefined; readonly v: string | undefined }): Promise<Opening> {
  const [query, variables, shown] = await Promise.all([unpackText(q), unpackText(v), examples()]);
  if (query === null) return { query, variables: null, tabs: shown };
  // On a first visit these tabs are opened, and the first one must have the content of the editors.
  return { query, variables, tabs: [{ query, variables }, ...shown] };
}

const fetcher: Fetcher = (params, options) => {
  const variables = (params.variables ?? {}) as Record<string, unknown>;
  const { query, operationName } = namedByItsDocument({ ...params, variables });
  // GraphiQL asks for the schema by itself. That answer is long and has no plans, so it should come from the cache.
  const extensions = operationName === 'IntrospectionQuery' ? undefined : plansOption();
  const operation = { query, variables, extensions, ...(operationName ? { operationName } : {}) };
  if (!isStream(operation)) return post(operation, options?.headers ?? {});
  return {
    subscribe: (sink: unknown) => ({ unsubscribe: graph.subscribe(operation, sink as Sink<never>) }),
  } as Awaited<ReturnType<Fetcher>>;
};

const settledAfterMs = 400;

/** Writes the content of the open tab into the URL after a pause in typing. */
function useAddress(): NonNullable<GraphiQlProps['onTabChange']> {
  const navigate = useNavigate({ from: '/playground' });
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  return ({ tabs, activeTabIndex }) => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      const tab = tabs[activeTabIndex];
      if (tab === undefined || location.pathname !== `${pagePath}/playground`) return;
      void urlOfOperation(tab).then((search) => navigate({ search, replace: true, resetScroll: false }));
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

/**
 * Replaces GraphiQL's tabs, which have a button inside a button and so cannot be read by screen readers. Arrow keys move along the tabs,
 * Delete closes the active one.
 */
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

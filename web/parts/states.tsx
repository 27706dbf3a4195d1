import { CircleAlert } from 'lucide-react';
import { Component, type ReactNode } from 'react';
import { CombinedError } from 'urql';
import type { GraphResultError } from '#server/client/client.ts';
import { failureOf } from '../connection/failure.ts';
import { reloadPage } from './stored.ts';

interface ErrorPanelProps {
  /** Without one, nothing is shown. */
  readonly error: CombinedError | GraphResultError | undefined;
  /** Default: loads the page again. A live query has already retried what a retry can mend. */
  readonly onRetry?: () => void;
}

/** Says why content could not be read, with a button to retry. */
export function ErrorPanel({ error, onRetry = reloadPage }: ErrorPanelProps): ReactNode {
  if (error === undefined) return null;
  const failure = failureOf(error instanceof CombinedError ? error : new CombinedError({ graphQLErrors: [error] }));
  return (
    <div className="panel-state" role="alert">
      <CircleAlert size={16} aria-hidden />
      <div>
        <p>{failure.text}</p>
        <p className="figure faint">
          {failure.code}
          {failure.requestId === null ? '' : ` · request ${failure.requestId}`}
        </p>
      </div>
      <button type="button" className="button" onClick={onRetry}>
        Retry
      </button>
    </div>
  );
}

export function EmptyPanel(props: { readonly children: ReactNode }): ReactNode {
  return <div className="panel-state panel-empty">{props.children}</div>;
}

/** Why a form was refused; null if it was not. */
export function Problem({ text }: { readonly text: string | null }): ReactNode {
  return text === null ? null : (
    <p className="problem" role="alert">
      {text}
    </p>
  );
}

/** Grey bars of the size that the content will have. They become visible only after 150 ms. */
export function Skeleton(props: { readonly rows: number; readonly kind: 'card' | 'line' | 'head' }): ReactNode {
  return (
    <div className="skeleton" role="progressbar" aria-busy="true" aria-label="Loading">
      {Array.from({ length: props.rows }, (_, row) => (
        <div key={row} className={`skeleton-${props.kind}`}>
          <span className="bar bar-short" />
          <span className="bar" />
        </div>
      ))}
    </div>
  );
}

/** Stands for content that has not arrived: grey lines, or the reason. */
export function Pending({ rows, ...failed }: ErrorPanelProps & { readonly rows: number }): ReactNode {
  return failed.error === undefined ? <Skeleton rows={rows} kind="line" /> : <ErrorPanel {...failed} />;
}

interface Props {
  readonly name: string;
  readonly children: ReactNode;
}

/** Limits an error to one panel, so that the others keep working. */
export class ErrorBoundary extends Component<Props, { error: Error | null }> {
  override state: { error: Error | null } = { error: null };

  static getDerivedStateFromError(error: unknown): { error: Error } {
    return { error: error instanceof Error ? error : new Error(String(error)) };
  }

  override render(): ReactNode {
    const { error } = this.state;
    if (error === null) return this.props.children;
    return (
      <div className="panel-state" role="alert">
        <div>
          <p>{this.props.name} cannot be shown.</p>
          <p className="figure faint">{error.message}</p>
        </div>
        <button type="button" className="button" onClick={() => this.setState({ error: null })}>
          Try again
        </button>
      </div>
    );
  }
}

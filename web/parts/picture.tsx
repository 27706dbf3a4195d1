import type { ReactNode } from 'react';
import { connection, nodeRoot } from '../connection/page-client.ts';

/** Whether the value of a property refers to a picture, whatever the schema declares it as. */
export function isPicture(value: unknown): value is string {
  return typeof value === 'string' && /^pictures\/([\w-]{43}|private-[\w-]{43}\?grant=[\w.-]+)$/.test(value);
}

interface PictureProps {
  readonly path: string;
  /** What it shows; empty if it says no more than the text beside it. */
  readonly text: string;
}

/** A picture of the graph. Its size must follow from the style sheet, so that nothing moves when it arrives. */
export function Picture({ path, text }: PictureProps): ReactNode {
  return (
    <img
      src={`${nodeRoot}/${path}`}
      alt={text}
      loading="lazy"
      decoding="async"
      onLoad={({ currentTarget }) => currentTarget.toggleAttribute('data-loaded', true)}
      onError={({ currentTarget }) => loadElsewhere(currentTarget, path)}
    />
  );
}

/** The node that served the page may have ended. Then the picture comes from the one in use, or from the next one. */
function loadElsewhere(image: HTMLImageElement, path: string): void {
  const src = `${connection.origin}/${path}`;
  if (image.src !== src) {
    image.src = src;
    return;
  }
  let wasAway = connection.state.kind !== 'live';
  const stop = connection.onChange(() => {
    wasAway ||= connection.state.kind !== 'live';
    if (!wasAway || connection.state.kind !== 'live') return;
    stop();
    if (image.isConnected) image.src = `${connection.origin}/${path}`;
  });
}

import type { ReactNode } from 'react';

/** A description from the schema. What stands between two backticks is code, as in Markdown. All else is text. */
export function Description({ text }: { readonly text: string | null }): ReactNode {
  if (text === null) return null;
  return <p className="faint">{withCode(text)}</p>;
}

export function withCode(text: string): ReactNode {
  // Every second part is code, and its position is its only identity.
  return text.split(/`([^`\n]+)`/).map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>));
}

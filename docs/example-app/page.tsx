import { StrictMode, useMemo, useState } from 'react';
import { createRoot } from 'react-dom/client';
import { connect, type Client } from 'instaface/client';
import { useLive } from 'instaface/react';
import {
  AddReviewDocument,
  AddToolDocument,
  BorrowDocument,
  GiveBackDocument,
  PeopleDocument,
  ShelfDocument,
  type ShelfQuery,
  type ToolKind,
} from './generated/graphql.ts';

type Tool = NonNullable<NonNullable<ShelfQuery['tools']>['nodes'][number]>;

interface Visitor {
  readonly id: string;
  readonly handle: string;
  readonly graph: Client;
  /** Waits for a change, and shows why it was refused. */
  readonly attempt: (change: Promise<unknown>) => void;
}

const kinds: Readonly<Record<ToolKind, string>> = { WORKSHOP: 'Workshop', GARDEN: 'Garden', HOUSE: 'House' };

function Page() {
  const [handle, setHandle] = useState('ada');
  const [refusal, setRefusal] = useState('');
  // Where clients need no tokens, this one acts as a person. Elsewhere, the page gets a token from where people sign in.
  const graph = useMemo(() => connect('http://127.0.0.1:4000', { token: `as:${handle}` }), [handle]);
  const attempt = (change: Promise<unknown>): void => {
    change.then(
      () => setRefusal(''),
      (error: Error) => setRefusal(error.message),
    );
  };
  const people = (useLive(graph, PeopleDocument).data?.users?.nodes ?? []).filter((person) => person !== null);
  const me = people.find((person) => person.handle === handle);
  const visitor = { id: me?.id ?? '', handle, graph, attempt };
  return (
    <>
      <header>
        <h1>Tool library</h1>
        <label>
          You are{' '}
          <select value={handle} onChange={({ target }) => setHandle(target.value)}>
            {people.map((person) => (
              <option key={person.id} value={person.handle}>
                {person.name}
              </option>
            ))}
          </select>
        </label>
      </header>
      <p role="alert">{refusal}</p>
      <Shelf visitor={visitor} />
      {me && <NewTool visitor={visitor} />}
    </>
  );
}

function Shelf({ visitor }: { readonly visitor: Visitor }) {
  const [text, setText] = useState('');
  const [kind, setKind] = useState('');
  const [order, setOrder] = useState('createdAt');
  /** Only tools that are free at this time. */
  const [freeAt, setFreeAt] = useState<string | null>(null);
  const where = {
    name: { contains: text },
    ...(kind && { kind: { eq: kind as ToolKind } }),
    ...(freeAt && { loans: { none: { end: { gt: freeAt } } } }),
  };
  const { data, error } = useLive(visitor.graph, ShelfDocument, { where, orderBy: { [order]: 'DESC' } });
  const counts = new Map(data?.toolsAggregate?.groups?.map(({ keys, count }) => [keys?.kind, count]));
  return (
    <>
      <form>
        <input type="search" placeholder="Search" value={text} onChange={({ target }) => setText(target.value)} />
        <select aria-label="Kind" value={kind} onChange={({ target }) => setKind(target.value)}>
          <option value="">All kinds</option>
          {Object.entries(kinds).map(([value, name]) => (
            <option key={value} value={value}>
              {name} ({counts.get(value as ToolKind) ?? 0})
            </option>
          ))}
        </select>
        <select aria-label="Order" value={order} onChange={({ target }) => setOrder(target.value)}>
          <option value="createdAt">Newest first</option>
          <option value="rating">Best first</option>
        </select>
        <label>
          <input type="checkbox" onChange={({ target }) => setFreeAt(target.checked ? tomorrow() : null)} /> Free
          tomorrow
        </label>
      </form>
      <p>{error?.message}</p>
      <ul>{data?.tools?.nodes.map((tool) => tool && <Entry key={tool.id} tool={tool} visitor={visitor} />)}</ul>
    </>
  );
}

function tomorrow(): string {
  return new Date(Date.now() + 86_400_000).toISOString();
}

function Entry({ tool, visitor }: { readonly tool: Tool; readonly visitor: Visitor }) {
  const { attempt, graph, handle } = visitor;
  const last = tool.loans?.nodes[0];
  const loan = last && new Date(last.end) > new Date() ? last : null;
  const review = tool.reviews?.nodes[0];
  const isOwner = tool.owner.handle === handle;
  const rate = (stars: number): void =>
    attempt(graph.mutate(AddReviewDocument, { input: { tool: tool.id, author: visitor.id, stars } }));
  return (
    <li>
      <div>
        <strong>{tool.name}</strong> from {tool.owner.name}
        {review && <p>{`★ ${tool.rating?.toFixed(1)} (${tool.reviewCount}) ${review.text ?? ''}`}</p>}
        {loan && (
          <p>{`With ${loan.borrower.name} until ${new Date(loan.end).toLocaleDateString()} ${loan.borrower.phone ?? ''}`}</p>
        )}
      </div>
      {last?.borrower.handle === handle && (
        <select aria-label={`Rate ${tool.name}`} value="" onChange={({ target }) => rate(Number(target.value))}>
          <option value="">Rate</option>
          {[5, 4, 3, 2, 1].map((stars) => (
            <option key={stars} value={stars}>
              {'★'.repeat(stars)}
            </option>
          ))}
        </select>
      )}
      {loan === null && !isOwner && (
        <button onClick={() => attempt(graph.mutate(BorrowDocument, { tool: tool.id, days: 3 }))}>Borrow</button>
      )}
      {loan && (isOwner || loan.borrower.handle === handle) && (
        <button onClick={() => attempt(graph.mutate(GiveBackDocument, { loan: loan.id }))}>Give back</button>
      )}
    </li>
  );
}

function NewTool({ visitor }: { readonly visitor: Visitor }) {
  const add = (form: FormData): void => {
    const input = { name: form.get('name') as string, kind: form.get('kind') as ToolKind, owner: visitor.id };
    visitor.attempt(visitor.graph.mutate(AddToolDocument, { input }));
  };
  return (
    <form action={add}>
      <input name="name" placeholder="Lend a tool" required />
      <select name="kind" aria-label="Its kind">
        {Object.entries(kinds).map(([value, name]) => (
          <option key={value} value={value}>
            {name}
          </option>
        ))}
      </select>
      <button>Add</button>
    </form>
  );
}

const place = document.querySelector('#page');
if (place)
  createRoot(place).render(
    <StrictMode>
      <Page />
    </StrictMode>,
  );

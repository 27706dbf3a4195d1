import { use } from 'react';
import { useLive, useLiveList } from 'instaface/react';
import { CreateMessageDocument, MessagesDocument, UnreadDocument, UpdatePersonDocument } from './generated/graphql.ts';
import { Attempt, graph, textIn, type People } from './graph.ts';

/** The rules leave in the list of all messages only those of this person. */
export function Messages({ me, others }: People) {
  const attempt = use(Attempt);
  const { edges, hasMore, loadMore } = useLiveList(
    graph,
    MessagesDocument,
    { first: 20 },
    { list: (data) => data.messages },
  );
  const inbox = useLive(graph, UnreadDocument, { readUpTo: me.readUpTo }).data?.me?.inbox;
  const markRead = () => {
    const input = { id: me.id, readUpTo: inbox?.pageInfo.startCursor ?? null };
    attempt(() => graph.mutate(UpdatePersonDocument, { input }));
  };
  const send = (form: FormData) => {
    const input = { sender: me.id, recipient: textIn(form, 'recipient'), text: textIn(form, 'text') };
    attempt(() => graph.mutate(CreateMessageDocument, { input }));
  };
  return (
    <section>
      <h2>Messages {inbox && `(${inbox.unread} unread)`}</h2>
      <form action={send}>
        <select name="recipient" aria-label="To" required>
          {others.map(({ id, handle }) => (
            <option key={id} value={id}>
              {handle}
            </option>
          ))}
        </select>
        <input name="text" placeholder="Message" required />
        <button>Send</button>
        <button type="button" disabled={!inbox?.unread} onClick={markRead}>
          Mark as read
        </button>
      </form>
      {edges.map(
        ({ node }) =>
          node && (
            <p key={node.id}>
              <strong>
                {node.sender.handle} to {node.recipient.handle}:
              </strong>{' '}
              {node.text}
            </p>
          ),
      )}
      {hasMore && <button onClick={loadMore}>Older messages</button>}
    </section>
  );
}

import { useMemo } from 'react';
import { gql, type TypedDocumentNode } from 'urql';
import { graph } from '../../connection/page-client.ts';
import type { UserFilter } from '../../generated/graphql.ts';
import { useActingPerson } from '../actions/acting-person.ts';
import { useHaveReplies } from '../use-declared.ts';

const NO_CONVERSATION = gql`
  fragment Conversation on Status {
    id
  }
`;

/** Completes a query that shows statuses as cards. It gets the variable `$reader`, and loses the replies if the schema has none. */
export function useWithCards<Data, Variables>(
  document: Pick<TypedDocumentNode<Data, never>, 'kind' | 'definitions' | '__apiType'>,
  variables: Variables,
) {
  const me = useActingPerson();
  const haveReplies = useHaveReplies();
  const query = useMemo((): TypedDocumentNode<Data> => {
    const definitions = document.definitions.flatMap((each) =>
      !haveReplies && 'name' in each && each.name?.value === 'Conversation' ? NO_CONVERSATION.definitions : [each],
    );
    return { kind: document.kind, definitions };
  }, [document, haveReplies]);
  // Without an account, the cluster does not know as whom the reader acts.
  const isKnown = me === null || me.id === graph.session?.person?.id;
  const reader: UserFilter = { id: isKnown ? { isMe: true } : { eq: me.id } };
  return { query, variables: { ...variables, reader } };
}

import { Check, X } from 'lucide-react';
import type { ReactNode } from 'react';
import { useLive } from '#server/client/react.ts';
import { graph } from '../../connection/page-client.ts';
import { WhyDocument, type VerdictFragment, type WhyQueryVariables } from '../../generated/later/graphql.ts';
import { Pending } from '../../parts/states.tsx';

/** All other rights have a name from the schema. */
const verbs: ReadonlySet<string> = new Set(['read', 'create', 'update', 'delete', 'add', 'remove']);

/** The answer to one question of `why`. */
export function ExplainedRights(variables: WhyQueryVariables): ReactNode {
  const { data, error } = useLive(graph, WhyDocument, variables);
  if (error || !data?.declared.why) return <Pending rows={6} error={error} />;
  return data.declared.why.map(({ right, property, needs, ...verdict }) => (
    <Verdict
      key={`${right} ${property}`}
      heading="h3"
      what={`${right} ${property ?? ''}`}
      isNamed={!verbs.has(right)}
      {...verdict}
    >
      {needs.map((each) => (
        <Verdict key={each.what} heading="h4" {...each} />
      ))}
    </Verdict>
  ));
}

interface VerdictProps extends VerdictFragment {
  readonly heading: 'h3' | 'h4';
  readonly what: string;
  readonly isNamed?: boolean;
  readonly children?: ReactNode;
}

function Verdict({ heading: Heading, what, isNamed, isAllowed, reason, rules, children }: VerdictProps): ReactNode {
  const Icon = isAllowed ? Check : X;
  const [allowed, refused] = isNamed ? ['Has the right', 'Lacks the right'] : ['May', 'May not'];
  return (
    <section>
      <Heading data-allowed={isAllowed}>
        <Icon size={16} aria-hidden />
        {isAllowed ? allowed : refused} {what}
      </Heading>
      <p>{reason}</p>
      {rules.map(({ isDenial, holds, text, location, details }, position) => (
        <div key={position} className="why-rule" data-allowed={holds ? !isDenial : undefined}>
          <p>
            {isDenial ? 'Denial' : 'Grant'} {holds ? 'holds' : 'fails'}: <code>{text}</code>{' '}
            <span className="faint">{location}</span>
          </p>
          <p className="faint">{details.join('\n')}</p>
        </div>
      ))}
      {children}
    </section>
  );
}

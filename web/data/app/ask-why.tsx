import { Check, X } from 'lucide-react';
import { useState, type ReactNode } from 'react';
import { useSteadyQuery } from '../../connection/steady-query.ts';
import { ownRole } from '../../connection/token.ts';
import { WhyDocument, type WhyQuery } from '../../generated/later/graphql.ts';
import { Modal } from '../../parts/modal.tsx';
import { useObservable } from '../../parts/observable.ts';
import { ErrorPanel, Skeleton } from '../../parts/states.tsx';
import { EntityPicker } from '../entity-picker.tsx';
import { readReference, type EntityType } from '../entity-types.ts';
import { useApp } from './use-app.ts';
import '../../styles/rights.css';

/** For operators: why a person or a visitor may or may not read and change an entity. */
export function AskWhy({ id, types }: { readonly id: string; readonly types: readonly EntityType[] }): ReactNode {
  const [isOpen, setIsOpen] = useState(false);
  const [written, setWritten] = useState('');
  const role = useObservable(ownRole);
  const { subject } = useApp();
  if (role !== 'operate' || subject === null) return null;
  const person = readReference(written);
  return (
    <>
      <button type="button" className="button" onClick={() => setIsOpen(true)}>
        Explain rights
      </button>
      {isOpen && (
        <Modal title={`Rights of ${person?.label ?? 'a visitor'}`} onClose={() => setIsOpen(false)}>
          <div className="form-row">
            <EntityPicker label="Person" among={[subject.type]} types={types} written={written} onWrite={setWritten} />
          </div>
          <div className="why">
            <Rights id={id} person={person?.id ?? null} />
          </div>
        </Modal>
      )}
    </>
  );
}

function Rights(variables: { readonly id: string; readonly person: string | null }): ReactNode {
  const [{ data, error }, readAgain] = useSteadyQuery({ query: WhyDocument, variables, requestPolicy: 'network-only' });
  if (error !== undefined) return <ErrorPanel error={error} onRetry={readAgain} />;
  if (!data?.declared.why) return <Skeleton rows={6} kind="line" />;
  return data.declared.why.map((each) => <Right key={`${each.right} ${each.property}`} {...each} />);
}

type Explained = NonNullable<WhyQuery['declared']['why']>[number];

function Right({ right, property, isAllowed, reason, rules }: Explained): ReactNode {
  const Icon = isAllowed ? Check : X;
  return (
    <section>
      <h3 data-allowed={isAllowed}>
        <Icon size={16} aria-hidden />
        {isAllowed ? 'May' : 'May not'} {right} {property}
      </h3>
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
    </section>
  );
}

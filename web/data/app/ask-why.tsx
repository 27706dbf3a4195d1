import { useId, useState, type ReactNode } from 'react';
import { ownRole } from '../../connection/token.ts';
import { Modal } from '../../parts/modal.tsx';
import { useObservable } from '../../parts/observable.ts';
import { entityInput, type Written } from '../entity-input.ts';
import { EntityPicker } from '../entity-picker.tsx';
import { readReference, type Association, type EntityType } from '../entity-types.ts';
import { FormFields } from '../form-fields.tsx';
import { ExplainedRights } from './explained-rights.tsx';
import { useApp } from './use-app.ts';
import '../../styles/rights.css';

interface OfType {
  readonly type: EntityType;
  readonly types: readonly EntityType[];
}

interface Asked extends OfType {
  /** The id of the person. Null: a visitor. */
  readonly person: string | null;
}

/** For operators: why a person or a visitor has the rights to an entity and its associations. Without `id`: to create one. */
export function AskWhy({ id, type, types }: OfType & { readonly id?: string }): ReactNode {
  const [isOpen, setIsOpen] = useState(false);
  const [written, setWritten] = useState('');
  const role = useObservable(ownRole);
  const { subject } = useApp();
  if (role !== 'operate' || subject === null) return null;
  const person = readReference(written);
  const asked = { type, types, person: person?.id ?? null };
  return (
    <>
      <button type="button" className="button" onClick={() => setIsOpen(true)}>
        Explain rights
      </button>
      {isOpen && (
        <Modal title={`Rights of ${person?.label ?? 'a visitor'}`} isWrittenIn onClose={() => setIsOpen(false)}>
          <div className="form-row" data-first-field>
            <EntityPicker
              label="Person"
              opensOnFocus={false}
              among={[subject.type]}
              types={types}
              written={written}
              onWrite={setWritten}
            />
          </div>
          {id === undefined ? <OfNewEntity {...asked} /> : <OfEntity {...asked} id={id} />}
        </Modal>
      )}
    </>
  );
}

/** The choices that are no association. No field has such a name. */
const [THIS_ENTITY, NEW_ENTITY] = ['this entity', 'new entity'];

function OfEntity({ id, ...asked }: Asked & { readonly id: string }): ReactNode {
  const { type, associations } = asked.type;
  const [about, setAbout] = useState(THIS_ENTITY);
  const association = associations.find(({ field }) => field === about);
  return (
    <>
      <div className="form-row entity-form">
        <select aria-label="Rights" value={about} onChange={(event) => setAbout(event.target.value)}>
          <option value={THIS_ENTITY}>Rights to this {type}</option>
          {associations.map(({ field }) => (
            <option key={field} value={field}>
              Add and remove {field}
            </option>
          ))}
          <option value={NEW_ENTITY}>Create a new {type}</option>
        </select>
      </div>
      {about === THIS_ENTITY && (
        <div className="why">
          <ExplainedRights id={id} person={asked.person} />
        </div>
      )}
      {association && <OfAssociation key={about} {...asked} id={id} association={association} />}
      {about === NEW_ENTITY && <OfNewEntity {...asked} />}
    </>
  );
}

function OfAssociation(props: Asked & { readonly id: string; readonly association: Association }): ReactNode {
  const { id, person, types } = props;
  const { field, to } = props.association;
  const [written, setWritten] = useState('');
  const target = readReference(written)?.id;
  const picker = useId();
  return (
    <>
      <div className="form-row">
        <label htmlFor={picker}>{field}</label>
        <EntityPicker id={picker} label={field} among={to} types={types} written={written} onWrite={setWritten} />
      </div>
      <div className="why">
        {target === undefined ? (
          <p className="faint">Choose the entity at the other end.</p>
        ) : (
          ['add', 'remove'].map((right) => (
            <ExplainedRights key={right} {...{ id, person, right, target }} association={field} />
          ))
        )}
      </div>
    </>
  );
}

/** Most rules are about the single associations, so only these are shown at first. */
function OfNewEntity({ type, types, person }: Asked): ReactNode {
  const [fields, setFields] = useState<Written>({});
  const { input, problems } = entityInput(type, fields, null);
  const common = {
    types,
    fields,
    // A question may leave out required fields.
    problems: Object.fromEntries(Object.entries(problems).filter(([name]) => fields[name])),
    onWrite: (written: Written) => setFields({ ...fields, ...written }),
  };
  return (
    <>
      <div className="edit entity-form">
        <p className="faint">Describe a new {type.type}. Nothing is stored.</p>
        <FormFields {...common} of={type.associations.filter(({ isList }) => !isList)} />
        <details>
          <summary>Properties and lists</summary>
          <FormFields {...common} of={[...type.properties, ...type.associations.filter(({ isList }) => isList)]} />
        </details>
      </div>
      <div className="why">
        <ExplainedRights person={person} right="create" type={type.type} input={input} />
      </div>
    </>
  );
}

import { useState, type ReactNode } from 'react';
import { sessionFields } from '#server/client/client.ts';
import { graph } from '../connection/page-client.ts';
import { isNamedByEmail } from '../connection/session.ts';
import { useApp } from '../data/app/use-app.ts';
import { entityInput } from '../data/entity-input.ts';
import { useEntityTypes } from '../data/use-entity-types.ts';
import { Field } from '../parts/form-parts.tsx';
import { useObservable } from '../parts/observable.ts';
import { Skeleton } from '../parts/states.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { AccountForm, capitalized, closeAccountDialog, NEW_PASSWORD } from './account-form.tsx';

/** Asks for what a person of this app must have. With the `ticket` of a provider, the account has no password. */
export function SignUpForm({ ticket }: { readonly ticket?: string }): ReactNode {
  const { fields, write, forget } = useUnsaved<string>('new account', {});
  const [password, setPassword] = useState('');
  const [email, setEmail] = useState('');
  const hasEmailAsName = useObservable(isNamedByEmail);
  const { type: name = 'User', property: subject = 'handle' } = useApp().subject ?? {};
  const type = useEntityTypes().types.find((each) => each.type === name);
  if (type === undefined) return <Skeleton rows={3} kind="line" />;
  const properties = type.properties.filter(
    (each) => each.name === subject || (each.isRequired && !each.isComputed && each.defaultValue === null),
  );
  const signUp = async (): Promise<void> => {
    const trimmed = Object.fromEntries(Object.entries(fields).map(([field, text]) => [field, text.trim()]));
    const { input, problems } = entityInput({ properties, associations: [] }, trimmed, null);
    const [problem] = Object.entries(problems);
    if (problem !== undefined) throw new Error(problem.join(': '));
    const field = ticket
      ? 'signUpWithOpenId(input: $input, ticket: $proof)'
      : 'signUp(input: $input, password: $proof, email: $email)';
    const query = `mutation ($input: Create${capitalized(name)}Input!, $proof: String!${ticket ? '' : ', $email: String'}) { ${field} { ${sessionFields} } }`;
    await graph.signInWith(query, { input, proof: ticket ?? password, email: email.trim() || null });
    forget();
    if (ticket) closeAccountDialog();
  };
  return (
    <AccountForm does="Create the account" act={signUp}>
      {properties.map(({ name: field, values }) => (
        <Field
          key={field}
          label={capitalized(field)}
          dir="auto"
          placeholder={values?.join(', ')}
          {...(field === subject && { autoComplete: 'username', autoCapitalize: 'none', spellCheck: false })}
          value={fields[field] ?? ''}
          onWrite={(text) => write({ [field]: text })}
        />
      ))}
      {!ticket && !hasEmailAsName && (
        <Field
          label="Email address (optional)"
          type="email"
          autoComplete="email"
          required={false}
          value={email}
          onWrite={setEmail}
        />
      )}
      {!ticket && <Field label="Password" {...NEW_PASSWORD} value={password} onWrite={setPassword} />}
    </AccountForm>
  );
}

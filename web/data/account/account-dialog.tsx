import { useState, type ReactNode } from 'react';
import { graph } from '../../connection/page-client.ts';
import { ActionForm, Field } from '../../parts/form-parts.tsx';
import { Modal } from '../../parts/modal.tsx';
import { showToast } from '../../parts/toasts.ts';

export interface AccountState {
  readonly name: string | null;
  readonly role: 'write' | 'operate';
  readonly email: string | null;
  readonly pendingEmail: string | null;
  readonly providers: readonly string[];
  readonly passkeys: number;
}

export type Task = 'create' | 'password' | 'address' | 'promote' | 'demote';

interface TaskForm {
  readonly title: (name: string) => string;
  readonly note: string;
  /** The text of the button that sends the form. */
  readonly does: string;
  readonly done: string;
  readonly hasPassword?: true;
  readonly hasAddress?: true;
  readonly operates?: boolean;
}

const forms: Readonly<Record<Task, TaskForm>> = {
  create: {
    title: (name) => `Create an account for ${name}`,
    note: 'Give a password, an email address, or both. The address counts as confirmed, so the person can choose a password by a reset.',
    does: 'Create',
    done: 'Account created',
    hasPassword: true,
    hasAddress: true,
  },
  password: {
    title: (name) => `Set a password for ${name}`,
    note: 'The email address, the passkeys and the providers are removed, in case somebody else has added them.',
    does: 'Set the password',
    done: 'Password set',
    hasPassword: true,
  },
  address: {
    title: (name) => `Set the email address of ${name}`,
    note: 'It counts as confirmed, so whoever reads its mail can reset the password. Leave it empty to remove it.',
    does: 'Save',
    done: 'Email address saved',
    hasAddress: true,
  },
  promote: {
    title: (name) => `Make ${name} an operator?`,
    note: 'No rules apply to an operator. They read and change all data, manage accounts, and may unplug nodes.',
    does: 'Make an operator',
    done: 'Now an operator',
    operates: true,
  },
  demote: {
    title: (name) => `Remove ${name} as operator?`,
    note: 'The rules then apply to this person again.',
    does: 'Remove as operator',
    done: 'No longer an operator',
    operates: false,
  },
};

const SET_ACCOUNT = `mutation SetAccount($name: String!, $password: String, $email: String, $operates: Boolean) {
  setAccount(name: $name, password: $password, email: $email, operates: $operates) }`;

interface AccountDialogProps {
  readonly task: Task;
  /** The id of the person. */
  readonly id: string;
  readonly name: string;
  readonly account: AccountState | null;
  readonly onClose: () => void;
}

/** Says what a change of an account does, and makes it. */
export function AccountDialog({ task, id, name, account, onClose }: AccountDialogProps): ReactNode {
  const { title, note, does, done, hasPassword = false, hasAddress = false, operates } = forms[task];
  const [password, setPassword] = useState('');
  const [email, setEmail] = useState(account?.email ?? '');
  const send = async (): Promise<void> => {
    await graph.mutate(SET_ACCOUNT, { name, operates, password: password || null, ...(hasAddress && { email }) });
    showToast({ text: done, tone: 'ok', note: '', retry: null });
    onClose();
  };
  const isOwn = graph.session?.person?.id === id;
  return (
    <Modal title={title(name)} isWrittenIn={hasPassword || hasAddress} onClose={onClose}>
      <p className="faint">{note}</p>
      {account && <p>{isOwn ? 'This is your own account. You' : 'The person'} will be signed out everywhere.</p>}
      <ActionForm does={does} act={send} onCancel={onClose}>
        {(hasPassword || hasAddress) && (
          <div className="fields">
            {hasPassword && (
              <Field
                label="New password"
                type="password"
                autoComplete="new-password"
                minLength={8}
                required={!hasAddress || email === ''}
                value={password}
                onWrite={setPassword}
              />
            )}
            {hasAddress && (
              <Field
                label="Email address"
                inputMode="email"
                autoComplete="off"
                required={false}
                value={email}
                onWrite={setEmail}
              />
            )}
          </div>
        )}
      </ActionForm>
    </Modal>
  );
}

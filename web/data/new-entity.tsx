import { Plus } from 'lucide-react';
import { useState, type ReactNode } from 'react';
import { EntityDialog } from './entity-dialog.tsx';
import type { Written } from './entity-input.ts';
import type { EntityType } from './entity-types.ts';

interface NewEntityProps {
  readonly type: EntityType;
  readonly types: readonly EntityType[];
  /** What it begins with. */
  readonly given?: Written;
  readonly isPrimary?: boolean;
  readonly onDone?: (id: string) => void;
}

/** A button that opens the form for a new entity. */
export function NewEntity({ isPrimary = false, onDone, ...props }: NewEntityProps): ReactNode {
  const [isOpen, setIsOpen] = useState(false);
  const close = (): void => setIsOpen(false);
  return (
    <>
      <button type="button" className={isPrimary ? 'button button-primary' : 'button'} onClick={() => setIsOpen(true)}>
        <Plus size={15} aria-hidden />
        New {props.type.type}
      </button>
      {isOpen ? (
        <EntityDialog
          {...props}
          entity={null}
          onDone={(id) => {
            close();
            onDone?.(id);
          }}
          onClose={close}
        />
      ) : null}
    </>
  );
}

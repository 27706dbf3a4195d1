import type { ReactNode } from 'react';

/** The head of a table, from the name and the class of each column. */
export function TableHead({
  of,
}: {
  readonly of: readonly (string | readonly [name: string, className: string])[];
}): ReactNode {
  const cells = of.map((column) => {
    const [name, className] = typeof column === 'string' ? [column] : column;
    return (
      <th key={name} scope="col" className={className}>
        {name}
      </th>
    );
  });
  return (
    <thead>
      <tr>{cells}</tr>
    </thead>
  );
}

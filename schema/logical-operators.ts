/** The fields of filters that join conditions. */
export const operators = ['and', 'or', 'not'] as const;

/** Its name in a filter. A property or an association with the same name keeps it. */
export function operatorName(operator: string, isTaken: (name: string) => boolean): string {
  let name: string = operator;
  while (isTaken(name)) name += '_';
  return name;
}

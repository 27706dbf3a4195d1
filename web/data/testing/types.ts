import type { Association, EntityType, Property } from '../entity-types.ts';

export function property(name: string, type: string, rest: Partial<Property> = {}): Property {
  return {
    name,
    input: name,
    description: null,
    type,
    values: null,
    isList: false,
    isRequired: false,
    isUnique: false,
    isIndexed: false,
    isGuarded: false,
    isComputed: false,
    defaultValue: null,
    min: null,
    max: null,
    minLength: null,
    maxLength: null,
    maxItems: null,
    ...rest,
  };
}

export function association(field: string, to: readonly string[], rest: Partial<Association> = {}): Association {
  const type = `${field}of`;
  const none = {
    description: null,
    inverse: null,
    isList: false,
    isRequired: false,
    properties: [],
    propertiesField: null,
  };
  return { field, input: field, type, to: [...to], ...none, ...rest };
}

/** The tool of a neighbour. */
export const tool: EntityType = {
  type: 'Tool',
  key: 'code',
  singular: 'tool',
  plural: 'tools',
  description: null,
  search: null,
  aggregate: 'toolsAggregate',
  filter: 'ToolFilter',
  order: 'ToolOrder',
  create: 'createTool',
  update: 'updateTool',
  delete: 'deleteTool',
  mayCreate: true,
  properties: [
    property('code', 'String', { isRequired: true, isUnique: true, isIndexed: true }),
    property('stars', 'Int', { isIndexed: true, min: 1, max: 5 }),
    property('not', 'Boolean'),
  ],
  associations: [
    association('owner', ['User'], {
      isRequired: true,
      propertiesField: 'ownerProperties',
      properties: [property('since', 'DateTime')],
    }),
    association('fans', ['User'], { isList: true }),
    association('about', ['User', 'Tool']),
  ],
};

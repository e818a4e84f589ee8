// The generated sections of docs/reference/protocol. Node.js can't import the product's source, so
// generated-sections.mts bundles this file.

import * as z from 'zod';
import { hubFileSchema } from '../../core/machine/local-hub/hub-file';
import { lastExitSchema } from '../../core/machine/local-hub/last-exit';
import { fileSchema as savedStartSchema } from '../../core/machine/local-hub/saved-start';
import { ENTRY_TYPES } from '../../core/model/entry/entry';
import { identityProofSchema, identityRequestSchema } from '../../core/model/protocol/hub-identity';
import { repositoryIdentitySchema } from '../../core/model/protocol/repository-identity';
import { linkSchema } from '../../core/model/protocol/repository-link';
import { markRequestFields, requestSchemas } from '../../core/model/protocol/requests';
import { messageSchemas, wireErrorSchema } from '../../core/model/protocol/responses';
import { ROLES } from '../../core/model/protocol/roles';
import { accessSchema, cursorSchema, positionsSchema, reportedAccessSchema } from '../../core/model/protocol/schemas';
import * as signIn from '../../core/model/protocol/sign-in';
import { nodeFileSchema } from '../../hub/cluster/node-data';
import { fileSchema as clientsFileSchema } from '../../hub/data-dir/clients-file';
import { GUIDE_HOLDS } from '../../hub/data-dir/guide-holds';
import type { ListFile } from '../../hub/data-dir/list-file';
import { metaSchema } from '../../hub/data-dir/meta-file';
import { MIRROR_LIST } from '../../hub/data-dir/mirror-list';
import { ORGANIZATION_LIST } from '../../hub/data-dir/organization-list';
import { fileSchema as protectionsSchema } from '../../hub/data-dir/protections-file';
import { lossSchema, positionSchema } from '../../hub/data-dir/seen-database';
import { LIST_REQUEST, READ_REQUEST, SEARCH_REQUEST } from '../../hub/server/http/guide-requests';
import { SIMILAR_REQUEST } from '../../hub/server/http/similar-request';
import { chatSchema } from '../../hub/state/chats';
import { invitationSchema, machineSchema, personSchema, recordSchema } from '../../hub/state/records';
import { readKept } from '../../test/support/released-interfaces';
import { formatDefinitions, formatSchemas } from './format-shapes.mts';

const ENUMS = { Type: z.enum(ENTRY_TYPES), Role: z.enum(ROLES) };

const WIRE_PARTS = {
  ...ENUMS,
  Cursor: cursorSchema,
  Access: reportedAccessSchema,
  Checkout: repositoryIdentitySchema,
  Selection: markRequestFields.of,
  Link: linkSchema,
  Position: positionsSchema().unwrap().element,
  Entry: messageSchemas.page().shape.entries.element,
  Withheld: messageSchemas.page().shape.withheld.unwrap().element,
  Marked: messageSchemas.marked().shape.entries.element,
  Person: messageSchemas.person().shape.person,
  Error: wireErrorSchema,
};

const RECORDS = {
  Client: recordSchema,
  Person: personSchema,
  Machine: machineSchema,
  Invitation: invitationSchema,
  Access: accessSchema,
};

const formatWire = (schemas: Record<string, z.ZodType>): string => formatSchemas(schemas, WIRE_PARTS);
const formatStored = (schemas: Record<string, z.ZodType>): string =>
  formatSchemas(schemas, { ...ENUMS, ...RECORDS, Cursor: cursorSchema, Link: linkSchema });

/** Names each message by its `kind`, and leaves that and the request's number out. */
function formatMessages(messages: readonly z.ZodObject<{ kind: z.ZodLiteral<string> }>[]): string {
  const bodies: Record<string, z.ZodType> = {};
  for (const { shape } of messages) {
    const fields = Object.entries(shape).filter(([name]) => name !== 'kind' && name !== 'request');
    bodies[shape.kind.value] = z.object(Object.fromEntries(fields));
  }
  return formatWire(bodies);
}

const describeList = <Item,>({ name, format, itemSchema }: ListFile<Item>): Record<string, z.ZodType> => ({
  [`${name}.json`]: z.object({ format: z.literal(format), [name]: z.array(itemSchema) }),
});

/** `--json` output has no schemas. This uses the lists of released fields, which the tests compare real output with. */
function formatReleasedOutput(): string {
  const lines = [...readKept('json-answers'), ...readKept('json-answers-of-clusters')];
  const paths = new Set(lines.map((line) => line.slice(0, line.indexOf(': '))));

  function formatValue(path: string): string {
    if (lines.includes(`${path}: list`)) return `[${formatValue(`${path}[]`) || '…'}]`;
    const fields: string[] = [];
    for (const other of paths) {
      const name = other.slice(path.length + 1);
      if (!other.startsWith(`${path}.`) || /[.[]/.test(name)) continue;
      if (!path.includes('.') && (name === 'kind' || name === 'schemaVersion')) continue;
      const value = formatValue(other);
      fields.push(value === '' ? name : `${name}: ${value}`);
    }
    return fields.length === 0 ? '' : `{${fields.join(', ')}}`;
  }

  const kinds = [...paths].filter((path) => !path.includes('.')).sort();
  return formatDefinitions(kinds.map((kind) => [kind, formatValue(kind) || '{}']));
}

export const PROTOCOL_SECTIONS: Record<string, string> = {
  'wire-requests': formatMessages(requestSchemas),
  'wire-messages': formatMessages(Object.values(messageSchemas).map((build) => build())),
  'wire-parts': formatWire(WIRE_PARTS),
  'sign-in': formatWire({
    'GET /v1/sign-in response': signIn.signInSettingsSchema,
    'POST /v1/sign-in': signIn.signInRequestSchema,
    'POST /v1/sign-in response': signIn.signedInSchema,
    'POST /v1/sign-in/job': signIn.jobSignInRequestSchema,
    'POST /v1/sign-in/job response': signIn.jobSignedInSchema,
  }),
  identity: formatWire({
    'POST /v1/identity': identityRequestSchema,
    'POST /v1/identity response': identityProofSchema,
  }),
  similar: formatWire({ 'POST /v1/similar': SIMILAR_REQUEST }),
  'guide-requests': formatWire({
    'POST /v1/guides/search': SEARCH_REQUEST,
    'POST /v1/guides/read': READ_REQUEST,
    'POST /v1/guides/list': LIST_REQUEST,
  }),
  'meta-file': formatStored({ 'meta.json': metaSchema }),
  'process-files': formatStored({
    'hub.json': hubFileSchema,
    'hub.start.json': savedStartSchema,
    'protections.json': protectionsSchema,
    'last-exit.json': lastExitSchema,
  }),
  'clients-file': formatStored({ 'clients.json': clientsFileSchema, ...RECORDS }),
  'mirror-files': formatStored({
    ...describeList(MIRROR_LIST),
    ...describeList(ORGANIZATION_LIST),
    ...describeList(GUIDE_HOLDS),
  }),
  chat: formatStored({ Chat: chatSchema }),
  'database-files': formatStored({ SeenPosition: positionSchema, Loss: lossSchema }),
  'node-file': formatStored({ 'raft/node.json': nodeFileSchema }),
  'released-output': formatReleasedOutput(),
};

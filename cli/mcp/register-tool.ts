/** Registers MCP tools with shared argument and error handling. */

import type { McpServer, StandardSchemaWithJSON, ToolAnnotations } from '@modelcontextprotocol/server';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { AGENT_POLICY } from '../../core/client/operations/change';
import { type Checkout, openCheckout } from '../../core/client/operations/checkout';
import { findReadableProject } from '../../core/client/records/find-project';
import { toInputSchema, type ToolInput } from '../../core/integrations/agent/tool-definitions';
import { toToolResult } from '../../core/integrations/agent/tool-results';
import { getRequestedVersion } from '../../core/machine/lookup/find-entry';
import type { EntryView } from '../../core/reading/view/entry-view';
import { toCheckoutOptions } from '../common/checkout-options';
import type { KnowledgeBase } from './knowledge-base';

/** A tool's arguments, plus the optional project folder. */
export type ToolArgs<Shape extends z.ZodRawShape> = z.infer<z.ZodObject<Shape>> & {
  readonly folder?: string | undefined;
};

const folderSchema = z.string().max(4_096).optional().describe('absolute path of the project you are working in');

/**
 * Creates a function that registers a tool.
 * @param findDefaultFolder finds the project when a call has no `folder`
 */
export function createToolRegistrar(
  server: McpServer,
  findDefaultFolder: () => Promise<string>,
  knowledgeBase: KnowledgeBase,
  io: ProgramIo,
) {
  return <Shape extends z.ZodRawShape>(
    name: string,
    definition: { readonly title: string; readonly description: string; readonly annotations: ToolAnnotations },
    shape: Shape,
    runTool: (args: ToolArgs<Shape>, knowledgeBase: KnowledgeBase, io: ProgramIo) => Promise<string>,
  ): void => {
    // Add a `folder` argument if the server was started outside a project, for example by a plugin.
    const fields = knowledgeBase.isInProject ? shape : { ...shape, folder: folderSchema };
    const inputSchema: StandardSchemaWithJSON<unknown, ToolInput<ToolArgs<Shape>>> = toInputSchema(fields);
    server.registerTool(name, { ...definition, inputSchema }, (args) =>
      toToolResult(
        async () => runTool({ ...args, folder: args.folder ?? (await findDefaultFolder()) }, knowledgeBase, io),
        args.warning,
      ),
    );
  };
}

export async function openAgentCheckout(
  knowledgeBase: KnowledgeBase,
  folder: string | undefined,
  io: ProgramIo,
): Promise<Checkout> {
  const paths = folder === undefined ? undefined : await findReadableProject(folder, io.env);
  return openCheckout(
    paths ?? knowledgeBase.requireWritableProject(folder),
    { ...toCheckoutOptions(io, 'mcp'), cwd: folder },
    AGENT_POLICY,
  );
}

/** @throws HubError `bad_data` if an identifier has matched nothing */
export function requireMatch<T>(match: T | undefined): T {
  if (match !== undefined) return match;
  throw new HubError(
    'bad_data',
    'No entry has this ID. Use search_team_knowledge or review_team_knowledge to find IDs.',
  );
}

/**
 * Syncs, and finds the entry that a tool is to change.
 * @throws HubError `bad_data` if there is none
 */
export async function requireEntry(
  knowledgeBase: KnowledgeBase,
  { id, folder }: { readonly id: string; readonly folder?: string | undefined },
): Promise<EntryView> {
  const { catalog } = await knowledgeBase.open(folder);
  return getRequestedVersion(id, requireMatch((await catalog.get([id], { ...AGENT_POLICY, willWrite: true }))[0]));
}

/** Registers MCP tools with shared argument and error handling. */
import type { McpServer, StandardSchemaWithJSON, ToolAnnotations } from '@modelcontextprotocol/server';
import * as z from 'zod';
import { toToolResult } from '../../core/agent/tool-results';
import { toInputSchema } from '../../core/agent/tool-definitions';
import { HubError } from '../../core/base/errors';
import type { KnowledgeBase } from '../../core/client/query/knowledge-base';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import type { ProgramIo } from '../../core/base/program-io';

/** A tool's arguments, plus the optional project folder. */
export type ToolArgs<Shape extends z.ZodRawShape> = z.infer<z.ZodObject<Shape>> & {
  readonly folder?: string | undefined;
};

const folderSchema = z.string().max(4_096).optional().describe('absolute path of the project you are working in');

/** Creates a function that registers a tool. @param findDefaultFolder finds the project when a call has no `folder` */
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
    const inputSchema: StandardSchemaWithJSON<unknown, ToolArgs<Shape>> = toInputSchema(fields);
    server.registerTool(name, { ...definition, inputSchema }, (args) =>
      toToolResult(async () =>
        runTool({ ...args, folder: args.folder ?? (await findDefaultFolder()) }, knowledgeBase, io),
      ),
    );
  };
}

/** Looks up an entry by ID. @throws HubError `bad_data` if there is none */
export async function requireEntry(
  knowledgeBase: KnowledgeBase,
  id: string,
  folder: string | undefined,
): Promise<ProjectEntry> {
  const [entry] = await knowledgeBase.findEntries([id], folder);
  if (entry !== undefined) return entry;
  throw new HubError(
    'bad_data',
    'No entry has this ID. Use search_team_knowledge or review_team_knowledge to find IDs.',
  );
}

/** What every tool for agents has: its arguments, and errors of operation as answers. */
import type { McpServer, StandardSchemaWithJSON, ToolAnnotations } from '@modelcontextprotocol/server';
import * as z from 'zod';
import { toToolResult } from '../../core/agent/tool-results';
import { toInputSchema } from '../../core/agent/tool-definitions';
import { HubError } from '../../core/base/errors';
import type { KnowledgeBase } from '../../core/client/query/knowledge-base';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import type { ProgramIo } from '../../core/base/program-io';

/** What an agent says: the arguments of a tool, and perhaps where it works. */
export type ToolArgs<Shape extends z.ZodRawShape> = z.infer<z.ZodObject<Shape>> & {
  readonly folder?: string | undefined;
};

const FOLDER = z.string().max(4_096).optional().describe('absolute path of the project that you work in');

/** @param defaultFolder where to look when a question names no folder @returns adds a tool to the server */
export function createToolRegistrar(
  server: McpServer,
  defaultFolder: () => Promise<string>,
  knowledge: KnowledgeBase,
  io: ProgramIo,
) {
  return <Shape extends z.ZodRawShape>(
    name: string,
    about: { readonly title: string; readonly description: string; readonly annotations: ToolAnnotations },
    shape: Shape,
    work: (asked: ToolArgs<Shape>, knowledge: KnowledgeBase, io: ProgramIo) => Promise<string>,
  ): void => {
    // With the project's folder if the server was not started in one, as by a plugin.
    const members = knowledge.isInProject ? shape : { ...shape, folder: FOLDER };
    const inputSchema: StandardSchemaWithJSON<unknown, ToolArgs<Shape>> = toInputSchema(members);
    server.registerTool(name, { ...about, inputSchema }, (asked) =>
      toToolResult(async () => work({ ...asked, folder: asked.folder ?? (await defaultFolder()) }, knowledge, io)),
    );
  };
}

/** @throws HubError `bad_data` */
export async function requireEntry(
  knowledge: KnowledgeBase,
  id: string,
  folder: string | undefined,
): Promise<ProjectEntry> {
  const [entry] = await knowledge.entries([id], folder);
  if (entry !== undefined) return entry;
  throw new HubError('bad_data', 'No entry has this id. search_team_knowledge and review_team_knowledge return ids.');
}

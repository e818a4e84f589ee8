/** The `draft_rules` prompt, which most agents offer as a slash command. */
import type { McpServer } from '@modelcontextprotocol/server';
import { DRAFT_SUMMARY, formatDraftProcedure } from '../../core/agent/draft-procedure';
import { onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { findProject } from '../../core/client/project/project-directory';
import { findRepositoryRoot } from '../../core/git/repository';
import { userHome } from '../../core/machine/files/platform';
import { findGuidelineSources } from '../../core/client/project/guideline-sources';

/** A plugin may start the server in the home directory, which must not be searched. */
const NO_PROJECT_PROMPT = 'In the root folder of the repository, run "ctx rules --draft" and follow what it prints.';

export function registerDraftPrompt(server: McpServer, resolveProject: () => Promise<string>, io: ProgramIo): void {
  server.registerPrompt('draft_rules', { title: 'Draft rules', description: DRAFT_SUMMARY }, async () => {
    const folder = await resolveProject().catch(onHubError(() => io.cwd));
    const root = findProject(folder, userHome(io.env))?.root ?? findRepositoryRoot(folder);
    const text = root === undefined ? NO_PROJECT_PROMPT : formatDraftProcedure(await findGuidelineSources(root));
    return { messages: [{ role: 'user', content: { type: 'text', text } }] };
  });
}

/** `ctx rules --draft` prints the procedure that turns a project's guidelines into rules. It needs no `.context`. */

import type { ProgramIo } from '../../../core/base/program-io';
import { findGuidelineSources } from '../../../core/client/project/guideline-sources';
import { chooseProjectRoot, findProject } from '../../../core/client/project/project-directory';
import { formatDraftProcedure } from '../../../core/integrations/agent/draft-procedure';
import { userHome } from '../../../core/machine/files/platform';
import { type JsonFlag, printResult, sanitizeBlock } from '../../common/output';

export async function printDraftProcedure(options: JsonFlag, io: ProgramIo): Promise<void> {
  const root = findProject(io.cwd, userHome(io.env))?.root ?? chooseProjectRoot(io.cwd);
  const sources = await findGuidelineSources(root);
  const procedure = formatDraftProcedure(sources);
  printResult(options, io, 'draft_procedure', { ...sources, procedure }, sanitizeBlock(procedure));
}

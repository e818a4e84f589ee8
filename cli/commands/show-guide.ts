/** `ctx show` for a guide. */
import { formatFullGuide } from '../../core/agent/guide-results';
import type { ProgramIo } from '../../core/base/program-io';
import type { GuideView } from '../../core/guides/guide';
import { type JsonFlag, printResult, sanitizeBlock, sanitizeLine } from '../common/output';

export async function showGuide(guide: GuideView, options: JsonFlag, io: ProgramIo): Promise<void> {
  if (io.stdoutIsTty && options.json !== true)
    return (await import('./show-in-terminal')).showGuideInTerminal(guide, io);
  const { project, path, title, document, content, origin } = guide;
  const text =
    origin === undefined
      ? `type:     guide\nfile:     ${sanitizeLine(path)}\n\n${sanitizeBlock(content)}\n`
      : formatFullGuide(guide);
  printResult(options, io, 'guide', { guide: { kind: 'guide', project, path, title, document } }, text);
}

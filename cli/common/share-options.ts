/** Adapts a command's streams and environment for the functions in `core/client/publish`. */
import type { ProgramIo } from '../../core/base/program-io';
import type { ShareOptions } from '../../core/client/publish/share';
import { createNoticePrinter } from './output';

export const toShareOptions = (io: ProgramIo, tool: ShareOptions['tool'] = 'ctx'): ShareOptions => ({
  env: io.env,
  tool,
  signal: io.signal,
  onNotice: createNoticePrinter(io),
});

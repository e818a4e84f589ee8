/**
 * The web worker that turns Mermaid text into SVG text. A worker has no DOM, cookies or tab storage, its content
 * security policy allows no requests, and the page can stop it at any time.
 */

import mermaid, { MermaidError } from 'mermaid';
import type { DiagramRequest, DiagramResult, WorkerMessage } from './diagram-messages';
import { MAX_DIAGRAM_EDGES, MAX_DIAGRAM_LENGTH, MAX_SVG_LENGTH } from './limits';

/** Mermaid's messages quote the source, which may be one long line. */
const MAX_REASON_LENGTH = 400;

/** No icon font is bundled, and Mermaid would print the name of each icon. */
const ICON_NAME = /\bfa[bklrs]?:fa-[\w-]+/g;

mermaid.initialize({
  securityLevel: 'strict',
  linkSchemes: [],
  limits: { maxSourceLength: MAX_DIAGRAM_LENGTH, maxEdges: MAX_DIAGRAM_EDGES, maxOutputLength: MAX_SVG_LENGTH },
});

function describeError(error: unknown): string {
  const code = error instanceof MermaidError ? error.code : undefined;
  if (code === 'UNSUPPORTED_DIAGRAM') return 'It doesn’t start with a known diagram type, such as “flowchart”.';
  const [message = ''] = (error instanceof Error ? error.message : String(error)).split('\n', 1);
  return `${code === 'LIMIT' ? 'It is too large. ' : ''}${message.slice(0, MAX_REASON_LENGTH)}`;
}

async function render({ source, isDark }: DiagramRequest): Promise<DiagramResult> {
  try {
    const config = { theme: isDark ? 'dark' : 'default' } as const;
    const { svg, width, height } = await mermaid.render('diagram', source.replaceAll(ICON_NAME, ' '), { config });
    return { svg, width, height };
  } catch (error) {
    return { reason: describeError(error) };
  }
}

const send = (message: WorkerMessage): void => postMessage(message);

addEventListener('message', ({ data }: MessageEvent<DiagramRequest>) => void render(data).then(send));
send('ready');

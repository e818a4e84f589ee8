/**
 * Shows a diagram in the web UI or a VS Code webview. The drawing is an `<img>`, in which a browser runs no script,
 * follows no link and loads nothing, whatever the SVG contains.
 */

import type { DiagramRequest, Drawing } from './diagram-messages';
import type { DiagramWorker } from './diagram-worker';
import { MAX_DIAGRAMS_PER_PAGE } from './limits';

/** Labels are hard to read below this scale, so a wider diagram scrolls instead of shrinking. */
const MIN_SCALE = 0.7;

export interface Diagram extends DiagramRequest {
  /** The position among the page's diagrams, from 0. */
  readonly index: number;
}

function create<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  properties: Partial<HTMLElementTagNameMap[K]>,
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[K] {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

const createSource = (source: string): HTMLElement => create('pre', { tabIndex: 0 }, create('code', {}, source));

const showReason = (container: HTMLElement, source: string, reason: string): void =>
  container.replaceChildren(
    create('p', { className: 'diagram-error' }, `This diagram can’t be drawn. ${reason}`),
    createSource(source),
  );

function showDrawing(container: HTMLElement, source: string, { svg, width, height }: Drawing): void {
  // Unlike a blob URL, a data URL has no origin, even if the user opens the image in its own tab.
  const src = `data:image/svg+xml,${encodeURIComponent(svg.toWellFormed())}`;
  const image = create('img', { src, width, height, alt: 'Mermaid diagram. Its source follows.' });
  image.onerror = () => container.contains(image) && showReason(container, source, 'The browser can’t display it.');

  const frame = create('div', { className: 'diagram-frame', tabIndex: 0, role: 'group', ariaLabel: 'Diagram' }, image);
  const zoomButton = create('button', { type: 'button', className: 'diagram-zoom' });
  // Styles are set here, so that the diagram is readable with any page's style sheet.
  frame.style.overflowX = 'auto';
  Object.assign(image.style, { display: 'block', margin: '0 auto', maxWidth: '100%', height: 'auto' });

  let isFitted = false;
  const applyZoom = (): void => {
    image.style.minWidth = isFitted ? '' : `${Math.round(width * MIN_SCALE)}px`;
    zoomButton.textContent = isFitted ? 'Zoom in' : 'Fit to width';
  };
  zoomButton.onclick = () => {
    isFitted = !isFitted;
    applyZoom();
  };
  applyZoom();
  new ResizeObserver(() => (zoomButton.hidden = frame.clientWidth >= width * MIN_SCALE)).observe(frame);

  // Agents read the source, including comments that the drawing leaves out, so users must be able to read it too.
  const details = create('details', {}, create('summary', {}, 'Diagram source'), createSource(source));
  container.replaceChildren(zoomButton, frame, details);
}

/** Fills the container with the drawing, or with the source and the reason why it can't be drawn. */
export async function showDiagram(
  container: HTMLElement,
  { source, isDark, index }: Diagram,
  worker: DiagramWorker,
  signal: AbortSignal,
): Promise<void> {
  if (!container.hasChildNodes()) container.append(createSource(source));
  const result =
    index < MAX_DIAGRAMS_PER_PAGE
      ? await worker.render({ source, isDark }, signal)
      : { reason: `A page shows at most ${MAX_DIAGRAMS_PER_PAGE} diagrams.` };
  if (result === undefined || signal.aborted) return;
  if ('reason' in result) showReason(container, source, result.reason);
  else showDrawing(container, source, result);
}

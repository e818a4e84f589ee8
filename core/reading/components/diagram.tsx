/** A Mermaid diagram in an entry's text. */

import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { DiagramWorker } from '../diagrams/diagram-worker';
import { type Diagram as DiagramSource, showDiagram } from '../diagrams/show-diagram';

export function Diagram({
  source,
  isDark,
  index,
  worker,
}: DiagramSource & { readonly worker: DiagramWorker }): JSX.Element {
  const container = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const controller = new AbortController();
    if (container.current) void showDiagram(container.current, { source, isDark, index }, worker, controller.signal);
    return () => controller.abort();
  }, [source, isDark, index, worker]);
  return <div key={source} class="diagram" ref={container} />;
}

/** The messages between a page and the worker that lays out its diagrams. */

export interface DiagramRequest {
  readonly source: string;
  readonly isDark: boolean;
}

export interface Drawing {
  readonly svg: string;
  readonly width: number;
  readonly height: number;
}

/** A drawing, or the reason why there is none. */
export type DiagramResult = Drawing | { readonly reason: string };

/** The worker sends `ready` once, so that the time to download it doesn't count against the first diagram. */
export type WorkerMessage = DiagramResult | 'ready';

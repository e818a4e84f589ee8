export class ManualClock {
  stop(): void;
  advance(ms: number): Promise<void>;
  resume(): void;
  uninstall(): void;
}

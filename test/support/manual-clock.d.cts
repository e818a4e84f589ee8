export class ManualClock {
  stop(): void;
  advance(ms: number): Promise<void>;
  jump(ms: number): void;
  resume(): void;
  uninstall(): void;
}

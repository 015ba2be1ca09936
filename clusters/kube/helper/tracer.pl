# Each line of the input names threads to seize and interrupt. The line `kill` asks the kernel to kill them when the
# tracer exits. It always exits with 0, because PostgreSQL takes any other end of an orphan for a crash.
my ($ptrace, $patience) = map { $_ + 0 } @ARGV;
my ($SETOPTIONS, $SEIZE, $INTERRUPT, $EXITKILL) = (0x4200, 0x4206, 0x4207, 0x100000);
my @seized;
$SIG{ALRM} = sub { exit 0 };
while (my $line = <STDIN>) {
  alarm $patience;
  if ($line eq "kill\n") {
    syscall($ptrace, $SETOPTIONS, $_, 0, $EXITKILL) for @seized;
    last;
  }
  for my $thread (map { $_ + 0 } split ' ', $line) {
    next if syscall($ptrace, $SEIZE, $thread, 0, 0) < 0;
    syscall($ptrace, $INTERRUPT, $thread, 0, 0);
    push @seized, $thread;
  }
}

"""Delays, loses, reorders and throttles the packets of one link. Times are in seconds unless their names say ms."""
import heapq
import itertools
from collections import namedtuple

import packets

# The rates are probabilities. 0 bytes per second means unlimited.
Shape = namedtuple("Shape", "delay_ms jitter_ms loss_rate reorder_rate bytes_per_second")

# A throttled link queues this many seconds of traffic and drops the rest.
MAX_BACKLOG = 1.0
# A packet that is due sooner is delivered at once.
MIN_DELAY = 0.0002
# How far a reordered packet falls behind.
REORDER_DELAY = 0.015
REORDER_JITTER = 0.03


class Shaper:
    def __init__(self, queue, host, deliver):
        self.queue = queue
        self.host = host
        self.deliver = deliver
        self.shape = Shape(0, 0, 0, 0, 0)
        # A heap, ordered by due time and then by arrival.
        self.waiting = []
        self.arrivals = itertools.count()
        self.last_due = 0.0
        # When a throttled link will have sent its backlog.
        self.free_at = 0.0
        self.delayed = 0
        self.disturbed = 0

    def is_active(self):
        return any(self.shape)

    def set(self, shape):
        # `last_due` is kept, so that delayed packets stay ahead of later ones.
        if shape != self.shape:
            self.shape = shape
            self.free_at = 0.0

    def take(self, packet_id, ip, is_counted):
        shape = self.shape
        count = int(is_counted)
        if self.host.random() < shape.loss_rate:
            self.disturbed += count
            self.queue.drop(packet_id)
            return

        now = self.host.now()
        due = now + (shape.delay_ms + self.host.random() * shape.jitter_ms) / 1000
        if shape.bytes_per_second:
            if self.free_at - due > MAX_BACKLOG:
                self.delayed += count
                self.queue.drop(packet_id)
                return
            due = max(due, self.free_at) + packets.length(ip) / shape.bytes_per_second
            self.free_at = due

        if self.host.random() < shape.reorder_rate:
            self.disturbed += count
            due += REORDER_DELAY + self.host.random() * REORDER_JITTER
        else:
            due = max(due, self.last_due)
            self.last_due = due

        if due - now < MIN_DELAY:
            self.deliver(packet_id, ip)
        else:
            self.delayed += count
            heapq.heappush(self.waiting, (due, next(self.arrivals), packet_id, ip))

    def due_times(self):
        return [self.waiting[0][0]] if self.waiting else []

    def release_due(self):
        now = self.host.now()
        while self.waiting and self.waiting[0][0] <= now:
            _, _, packet_id, ip = heapq.heappop(self.waiting)
            self.deliver(packet_id, ip)

    def release_all(self):
        """Accepts all waiting packets, without giving another fault the chance to hold them."""
        while self.waiting:
            _, _, packet_id, _ = heapq.heappop(self.waiting)
            self.queue.accept(packet_id)
